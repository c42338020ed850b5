import { expect, it } from 'vitest'
import { runForUsers } from '../../../containers/init/container-users.ts'

const format = (fields: string) => `kafka-storage format --add-scram "SCRAM-SHA-256=[${fields}]"`

async function usersOf(script: string) {
  const service = {
    image: null,
    hostname: 'kafka',
    env: { SECRET: 's' },
    command: ['bash', '-c', `${script}\n/etc/confluent/docker/run`],
    readFile: (path: string) => (path === '/prepare' ? format('password=$SECRET,name=a') : null),
  }
  const users = await runForUsers(service as never, () => undefined)
  return users.map(({ name, password }) => `${name}:${password}`)
}

it.each([
  [`P=x; ${format('name=a,password=$P')}`, ['a:x']],
  [format('name=\\"a\\",password=${UNSET:-x}'), ['a:x']],
  [`echo '${format('name=a,password=$SECRET')}' >> /etc/confluent/docker/ensure`, ['a:s']],
  [`cat >> /etc/confluent/docker/ensure <<END\n${format('name=a,password=b')}\nEND`, ['a:b']],
  ['timeout 10 /prepare', ['a:s']],
  [
    'for u in a b; do kafka-configs --zookeeper zk --alter --user $u --add-config "SCRAM-SHA-256=[password=$u]"; done',
    ['a:a', 'b:b'],
  ],
])('creates the SCRAM users of %s', async (script, users) => {
  expect(await usersOf(script)).toEqual(users)
})

it.each([
  format('name=a,password=$UNSET'),
  format('name=a,password=$(cat /secret)'),
  format('name=a,salt=YQ==,saltedpassword=Yg=='),
])('rejects the SCRAM user of %s', async (script) => {
  await expect(usersOf(script)).rejects.toThrow('SCRAM users may be missing')
})
