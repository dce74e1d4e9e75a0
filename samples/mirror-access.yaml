# Access rules for a mirror: kubepkg mirror serve --access mirror-access.yaml
#
# The first rule whose path matches decides. An omitted action has its default: everyone pulls,
# and users push. An omitted `delete` follows `push`.
#
# path   one repository, or all below with /** at the end; * is any one element
# names  users, groups, `users` (everybody with a login), `anyone` (without one too)
#        [] means nobody; a member without a value is an error
apiVersion: kubepkg.dev/v1
kind: MirrorAccess

# What clients may do without a login where no rule says otherwise: pull or none.
anonymous: pull

groups:
  ci: [robot]
  team: [alice, bob]

rules:
# Nobody overwrites imported images.
- path: docker.io/**
  push: []
# The team's images: the team pulls, and only CI pushes.
- path: registry.example.com/team/**
  pull: [team, ci]
  push: [ci]
  delete: [alice]
# Carried files, by their names under /files/.
- path: files.kubepkg.dev/licences/**
  pull: [team]
  push: []
# Everyone may push here, even without a login.
- path: sandbox/**
  push: [anyone]
# To forbid all other pushes:
# - path: "**"
#   push: []
