# Three nodes on one machine, for a trial. Only HTTP is published, and only on loopback.
name: bank

x-node: &node
  build:
    context: ../../..
    dockerfile: samples/Bank/deploy/Dockerfile
  # As process 1, .NET cannot end itself by a signal after a fatal error.
  init: true
  restart: unless-stopped
  stop_grace_period: 45s
  # Without a limit, each node assumes that it has the whole machine.
  mem_limit: 1g

x-settings: &settings
  # Opens the dashboard without a login.
  ASPNETCORE_ENVIRONMENT: Development
  Dike__Cluster__Name: bank
  Dike__Cluster__Seeds: bank-0:7400,bank-1:7400,bank-2:7400
  Dike__Cluster__Secret: ${DIKE_SECRET:?Set it to the output of openssl rand -hex 32}

services:
  bank-0:
    <<: *node
    environment:
      <<: *settings
      Dike__Node__Name: bank-0
      Dike__Node__Advertise: bank-0:7400
    ports: ["127.0.0.1:5100:8080"]
    volumes: ["bank-0:/var/lib/bank"]
  bank-1:
    <<: *node
    environment:
      <<: *settings
      Dike__Node__Name: bank-1
      Dike__Node__Advertise: bank-1:7400
    ports: ["127.0.0.1:5101:8080"]
    volumes: ["bank-1:/var/lib/bank"]
  bank-2:
    <<: *node
    environment:
      <<: *settings
      Dike__Node__Name: bank-2
      Dike__Node__Advertise: bank-2:7400
    ports: ["127.0.0.1:5102:8080"]
    volumes: ["bank-2:/var/lib/bank"]

volumes:
  bank-0:
  bank-1:
  bank-2:
