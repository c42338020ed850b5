/** Makes the `docker-compose` on the PATH the client's plugin, and fails if there is none. */
export const INSTALL_PLUGIN = `
  export DOCKER_CONFIG=$PWD/.docker
  mkdir -p .docker/cli-plugins
  plugin=$(command -v docker-compose) || { echo 'docker-compose is not on the PATH'; exit 127; }
  ln -s "$plugin" .docker/cli-plugins/`
