apiVersion: v2
name: kunlog
description: A sharded SQL database for PostgreSQL's and MySQL's clients
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.27.0-0"
