import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { createBrokerUsers } from './registry-users.ts'

it("lets the SQL server's token change the schemas of topics, and neither token change settings", async () => {
  const access = {
    settings: { 'bootstrap.servers': 'broker:9092', 'security.protocol': 'SASL_PLAINTEXT' },
    saslMechanisms: ['PLAIN'],
    userClaim: 'sub',
  }
  const users = createBrokerUsers({ access, platform: new World(1).node('a').platform } as never, {} as never)
  const listOperations = async (token: string) => {
    const allows = await users.authenticate(`Bearer ${token}`, '127.0.0.1')
    return ['DESCRIBE', 'WRITE', 'ALTER_CONFIGS'].filter((operation) => allows!(operation as never, 'TOPIC', 'orders'))
  }
  expect(await listOperations(users.readToken)).toEqual(['DESCRIBE'])
  expect(await listOperations(users.writeToken)).toEqual(['DESCRIBE', 'WRITE'])
})
