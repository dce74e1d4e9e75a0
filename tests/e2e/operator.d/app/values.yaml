image: registry.example.com/stand-in:1
greeting: hello
# Run a Deployment that serves the chart's version at :8080/version.
server: false
# Run this shell command in a Job. The host folder `gates` is its /gates.
job: ""
gates: ""
# Make that Job a Helm hook, such as pre-upgrade.
hook: ""
# Define the kind Widget in this API group. Only chart version 1.0.0 does.
crdGroup: ""
# More objects, as they are.
objects: []
