#!/usr/bin/env bash
# Runs nginx for docker-compose.yml, and reloads it when another container has replaced its configuration.
# That container could send the signal itself only from the process namespace of nginx. But Docker does not reliably
# restart a container whose namespace has ended.
set -eu
cd /run/nginx
rm -f nginx.pid
loaded=$(<nginx.conf)

while sleep 0.2; do
  current=$(<nginx.conf)
  # nginx writes its pid once it handles signals. An earlier signal would be lost.
  if [[ $current != "$loaded" && -s nginx.pid ]]; then
    loaded=$current
    kill -HUP $$
  fi
done &

exec nginx -p /run/nginx/ -c nginx.conf -e stderr
