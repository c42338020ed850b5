// The Debian and conda packages of CI, and the commands that install the missing ones.

/** Each key names packages, and its command succeeds if the machine does not need them. */
type DebianPackages = Readonly<Record<string, string>>

interface CondaEnvironment {
  readonly packages: string
  readonly program: string
  /** Whether a program of that name on the PATH makes the environment unnecessary. */
  readonly acceptsSystemProgram: boolean
}

export const SYSTEM_PACKAGES: DebianPackages = {
  // The PATH begins with the run's own wrapper of Maven.
  maven: 'PATH=${PATH#*:} command -v mvn',
  'python3-venv': 'python3 -c "import ensurepip"',
  'python3-pip': 'python3 -c "import pip"',
  'gcc libc6-dev': 'command -v gcc',
  procps: 'command -v ps',
  curl: 'command -v curl',
  'chromium-headless-shell fonts-dejavu-core': 'command -v chromium-headless-shell',
  postgresql: 'test -x "$(pg_config --bindir)/postgres"',
}

export const MORE_SYSTEM_PACKAGES: DebianPackages = {
  prometheus: 'command -v prometheus',
  'mariadb-server': 'command -v mariadb-install-db',
  'redis-server': 'command -v redis-server',
  'g++': 'command -v g++',
  make: 'command -v make',
  'krb5-kdc krb5-admin-server krb5-user': 'test -x /usr/sbin/kadmin.local && command -v kinit',
  // PyPI's build of librdkafka has no GSSAPI.
  'kcat libsasl2-modules-gssapi-mit': 'command -v kcat && ls /usr/lib/*/sasl2/libgssapiv2.so',
  'qemu-user': 'command -v qemu-aarch64',
  'libc6-arm64-cross libstdc++6-arm64-cross': 'test -e /usr/aarch64-linux-gnu/lib/libstdc++.so.6',
  'libatomic1-arm64-cross': 'test -e /usr/aarch64-linux-gnu/lib/libatomic.so.1',
}

export const CONDA_ENVIRONMENTS: Readonly<Record<string, CondaEnvironment>> = {
  // Debian's Go and Rust are too old, and it has no PowerShell.
  go: { packages: 'go=1.27', program: 'go', acceptsSystemProgram: true },
  rust: { packages: 'rust', program: 'cargo', acceptsSystemProgram: true },
  powershell: { packages: 'powershell=7', program: 'pwsh', acceptsSystemProgram: true },
  // Debian's Gradle is too old. This one would bring a second JDK.
  gradle: { packages: '--no-deps gradle=9', program: 'gradle', acceptsSystemProgram: false },
  // Debian's jq rounds large integers, and its default awk is mawk.
  'shell-tools': { packages: 'jq=1.8.2 gawk=5', program: 'jq', acceptsSystemProgram: false },
  // Debian's package also installs the engine.
  'docker-client': { packages: 'docker-cli', program: 'docker', acceptsSystemProgram: true },
  // Debian's is Compose 1, which is not a plugin of the client.
  'docker-compose': {
    packages: 'docker-compose=5',
    program: 'docker-compose',
    acceptsSystemProgram: false,
  },
}

/** Has a directory for each conda environment, and one for Python's. */
export const CACHE = '$PWD/node_modules/.cache'

export function installFromDebian(packages: DebianPackages): string {
  const checks = Object.entries(packages).map(
    ([names, check]) => `{ ${check}; } &>/dev/null || missing+=(${names})`,
  )

  return `missing=()
    ${checks.join('\n')}
    ((\${#missing[@]} > 0)) || exit 0
    apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "\${missing[@]}"`
}

export function installFromConda(name: string, environment: CondaEnvironment): string {
  const { packages, program, acceptsSystemProgram } = environment
  const path = `${CACHE}/${name}/bin${acceptsSystemProgram ? ':$PATH' : ''}`

  return `PATH=${path} command -v ${program} >/dev/null ||
    micromamba create --yes --quiet --prefix "${CACHE}/${name}" --channel conda-forge ${packages}`
}
