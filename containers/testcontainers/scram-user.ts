// In a file of its own, so that only a container with a SASL listener loads the client.
import { addScramUsers, OWN_CLIENT_ID, withOwnApis } from '../../fixture/internal.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'
import { Admin } from '../../src/client/index.ts'

/** Resolves when the broker accepts the login. */
export async function addScramUser(
  bootstrapServers: string,
  { name, password }: { readonly name: string; readonly password: string },
): Promise<void> {
  // Before Kafka 2.7, no API created SCRAM users, so only the fixture's own client can do it.
  const admin = new Admin(
    { 'bootstrap.servers': bootstrapServers, 'client.id': OWN_CLIENT_ID },
    withOwnApis(realPorts()),
  )
  await addScramUsers(admin, { [name]: password }).finally(() => admin.close())
}
