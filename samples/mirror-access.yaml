# Who may do what with which repositories of a mirror: kubepkg mirror serve --access mirror-access.yaml
#
# The first rule whose path fits decides. What it leaves out (pull, push, delete) is as without
# a rule: everybody pulls, users push and delete. `delete` is as `push` unless it is given.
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
# what came with a bundle is not overwritten by hand
- path: docker.io/**
  push: []
# the team's own images: only it pulls them, only its robot pushes
- path: registry.example.com/team/**
  pull: [team, ci]
  push: [ci]
  delete: [alice]
# carried files, by the name they have below /files/
- path: files.kubepkg.dev/licences/**
  pull: [team]
  push: []
# a place for everybody to try things
- path: sandbox/**
  push: [anyone]
# and nobody pushes anywhere else:
# - path: "**"
#   push: []
