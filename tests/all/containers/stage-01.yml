# Stage 1 for its test: the image's default command, beside one PostgreSQL. Paths begin at the repository's root.
services:
  secrets:
    image: tristate:${TRISTATE_VERSION:?}
    user: '0:0'
    network_mode: none
    command: [dist/bundle/services/secrets/main.js, /secrets, monolith=shop, postgres=]
    volumes:
      - secrets:/secrets/all
      - secrets-monolith:/secrets/monolith
      - secrets-postgres:/secrets/postgres

  postgres:
    image: postgres:18
    user: '999:999'
    entrypoint: [bash, /opt/tristate/server.sh]
    command: [-c, listen_addresses=*, -c, unix_socket_directories=/tmp, -c, shared_buffers=32MB]
    environment:
      MEMBER: postgres-1
      MEMBERS: ''
      PGDATA: /var/lib/postgresql/18/shop
    depends_on:
      secrets: { condition: service_completed_successfully }
    volumes:
      - postgres:/var/lib/postgresql
      - secrets-postgres:/run/tristate:ro
      - ./charts/tristate/files/postgres-server.sh:/opt/tristate/server.sh:ro,z
      - ./tests/all/containers/stage-01-databases:/opt/tristate/databases:ro,z

  monolith:
    image: tristate:${TRISTATE_VERSION:?}
    read_only: true
    cap_drop: [ALL]
    tmpfs: ['/tmp:size=64m']
    restart: unless-stopped
    environment:
      TRISTATE_NAME: monolith
      TRISTATE_STAGE: '1'
      TRISTATE_HTTP_ADDRESS: 0.0.0.0:8080
      TRISTATE_SECRETS_DIR: /run/tristate/secrets
      TRISTATE_DATABASE_URL: postgres://shop@postgres:5432/shop
      TRISTATE_DATABASE_PASSWORD_FILE: /run/tristate/database/password
    depends_on:
      secrets: { condition: service_completed_successfully }
    ports: ['127.0.0.1:${TRISTATE_PORT:?}:8080']
    volumes:
      - secrets-monolith:/run/tristate:ro

volumes:
  secrets:
  secrets-monolith:
  secrets-postgres:
  postgres:
