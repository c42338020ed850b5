// Runs the `docker` command against the installed `kafkette containers`. Needs no Docker engine.
import { expect, it } from 'vitest'
import { UserProject } from '../support/user-project.ts'

const SCRIPT = `
test -n "$DOCKER_HOST"
tools=/opt/kafka/bin

docker run --detach --name broker --publish 9092 apache/kafka:4.1.0
until docker logs broker >logs.txt 2>&1 && grep -q 'Kafka Server started' logs.txt; do
  test "$(docker inspect --format '{{.State.Running}}' broker)" = true
  sleep 0.1
done
docker ps >table.txt
docker ps --filter name=broker --format '{{.Names}} {{.Image}} {{.State}}' >running.txt

docker exec broker $tools/kafka-topics.sh --bootstrap-server localhost:9092 --create --topic orders
echo first | docker exec --interactive broker \\
  $tools/kafka-console-producer.sh --bootstrap-server localhost:9092 --topic orders
docker exec broker $tools/kafka-console-consumer.sh --bootstrap-server localhost:9092 \\
  --topic orders --from-beginning --max-messages 1 >records.txt
docker exec broker sh -c 'echo out; echo error >&2; exit 3' >out.txt 2>error.txt || echo $? >code.txt

docker stop broker
docker ps --quiet >after-stop.txt
docker ps --all --format '{{.Names}} {{.State}}' >stopped.txt
`

const OPTIONS_SCRIPT = `
test -n "$DOCKER_HOST"
idle='--detach --publish 29710-29790:9092 apache/kafka:4.1.0 sleep infinity'
docker network create shop
docker run --name one --network shop --volume data:/data --stop-signal KILL $idle
docker run --name two --publish 29710-29790:8080 $idle
docker ps --filter 'name=^(one|two)$' --format '{{.Ports}}' >ports.txt

mkdir config copy
echo a=1 >config/a.properties
ln config/a.properties config/hard
ln -s a.properties config/soft
docker cp config/a.properties one:/opt/kafka/config/
docker cp config one:/opt/kafka/config
docker cp one:/opt/kafka/config/config/. copy
docker exec one cat /opt/kafka/config/a.properties >copied.txt
(readlink copy/soft; cat copy/hard) >>copied.txt

docker stop one
docker stop --signal KILL two
docker wait one two >codes.txt
docker run --rm --interactive apache/kafka:4.1.0 true </dev/null
docker container prune --force --filter until=0s
docker volume rm data
`

it('applies options, and sends no parameter that causes a warning', async () => {
  const project = await UserProject.shared()
  project.write('options.sh', OPTIONS_SCRIPT)

  const output = await project.run('HOME="$PWD" kafkette containers -- bash -e options.sh')

  expect(output).not.toContain('warning:')
  expect(new Set(project.read('ports.txt').match(/:297\d\d(?=->)/g)).size).toBe(3)
  expect(project.read('copied.txt')).toBe('a=1\na.properties\na=1\n')
  expect(project.read('codes.txt')).toBe('137\n137\n')
})

it('lists containers, prints their logs and runs commands in them', async () => {
  const project = await UserProject.shared()
  project.write('script.sh', SCRIPT)

  await project.run('HOME="$PWD" kafkette containers -- bash -e script.sh')

  expect(project.read('logs.txt')).toContain('Kafka Server started')
  expect(project.read('table.txt')).toMatch(
    /apache\/kafka:4\.1\.0 .* Up .*:\d+->9092\/tcp.* broker$/m,
  )
  expect(project.read('running.txt')).toBe('broker apache/kafka:4.1.0 running\n')

  expect(project.read('records.txt')).toBe('first\n')
  expect(project.read('out.txt')).toBe('out\n')
  expect(project.read('error.txt')).toBe('error\n')
  expect(project.read('code.txt')).toBe('3\n')

  expect(project.read('after-stop.txt')).toBe('')
  expect(project.read('stopped.txt')).toBe('broker exited\n')
})
