apiVersion: v2
name: app
description: A ConfigMap that records its values, and whatever else the values turn on
version: 1.0.0
