// @module-tag slow
import { plainSettings } from '@ottla/broker/testing'
import { BadRecordError, succeeded } from '@ottla/client'
import { expect, test } from 'vitest'
import type { Properties } from '../config/config-def.ts'
import { defineSink, defineSource } from '../define/define.ts'
import { type SimulatedConnect, simulateConnect } from '../testing/simulated-connect.ts'

/** The test's own client uses the open listener, as the super user ANONYMOUS. */
const secured = {
  listeners: 'PLAINTEXT://broker:9092,LOGIN://broker:9094,CONTROLLER://broker:9093',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  ...plainSettings('LOGIN', ['worker', 'shop']),
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS;User:worker',
}

const loginOf = (prefix: string, user: string, password = `${user}-secret`) => ({
  [`${prefix}security.protocol`]: 'SASL_PLAINTEXT',
  [`${prefix}sasl.mechanism`]: 'PLAIN',
  [`${prefix}sasl.jaas.config`]: `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="${password}";`,
})
const allow = (operation: 'read' | 'write' | 'describe', resourceType: 'topic' | 'group', resourceName: string) =>
  ({ principal: 'User:shop', permission: 'allow', operation, resourceType, resourceName }) as const
type Acl = ReturnType<typeof allow>

const [readTopic, readGroup] = [allow('read', 'topic', 'orders'), allow('read', 'group', 'connect-x')]
const reading = [readTopic, readGroup]
const writeDead = allow('write', 'topic', 'dead')
const bare = { 'connector.class': 'Writer', topics: 'orders' }
const sink = { ...bare, ...loginOf('consumer.override.', 'shop') }
const tolerant = { ...sink, 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'dead' }
const producer = loginOf('producer.override.', 'shop')

async function run({ client, start, eventually }: SimulatedConnect, config: Properties, acls: readonly Acl[]) {
  const written: unknown[] = []
  const plugins = [
    defineSink({
      name: 'Writer',
      settings: {},
      start: () => ({
        put: (records) => {
          if (records.some(({ value }) => value === 'bad')) throw new BadRecordError('it is bad')
          written.push(...records.map(({ value }) => value))
        },
      }),
    }),
    defineSource({
      name: 'Reader',
      settings: {},
      start: () => {
        const records = [{ topic: 'orders', value: 'new' }]
        return { poll: async () => records.splice(0) }
      },
    }),
  ]
  succeeded(await client.admin.topics.create(['orders', 'dead'].map((name) => ({ name, partitions: 1 }))))
  if (acls.length > 0) succeeded(await client.admin.acls.create(acls))
  await client.produce('orders', [{ value: 'good' }])
  const { herder } = await start('a', plugins, { 'bootstrap.servers': 'broker:9094', ...loginOf('', 'worker') })
  await herder.putConnector('x', config)
  const task = () => herder.withHealth(herder.status('x')!).tasks[0]!
  const reaches = (state: string) => eventually(() => expect(task().health?.state).toBe(state))
  return { written, task, reaches }
}

test.for<[string, Properties, Acl[], string, RegExp]>([
  ['has no login', bare, reading, 'waiting', /cannot read its topics: .*does not inherit .* consumer\.override\./],
  [
    'has a wrong password',
    { ...bare, ...loginOf('consumer.override.', 'shop', 'typo') },
    reading,
    'stopped',
    /rejected the login.*consumer uses the login of the user shop/,
  ],
  ['may not see its topic', sink, [readGroup], 'stopped', /orders.*user shop.*Read on the topic/],
  [
    'may only describe its topic',
    sink,
    [readGroup, allow('describe', 'topic', 'orders')],
    'stopped',
    /orders.*user shop.*Read on the topic/,
  ],
  ['may not see its group', sink, [readTopic], 'stopped', /connect-x.*user shop.*Read on the group/],
  [
    'may only describe its group',
    sink,
    [readTopic, allow('describe', 'group', 'connect-x')],
    'stopped',
    /connect-x.*user shop.*Read on the group/,
  ],
  ['has no login for dead letters', tolerant, reading, 'waiting', /dead letters to dead.* producer\.override\./],
  ['may not see its dead letters', { ...tolerant, ...producer }, reading, 'waiting', /topic dead.*user shop.*Write/],
  [
    'may only describe its dead letters',
    { ...tolerant, ...producer },
    [...reading, allow('describe', 'topic', 'dead')],
    'waiting',
    /topic dead.*user shop.*Write/,
  ],
  [
    'may not create its dead letter topic',
    { ...tolerant, ...loginOf('admin.override.', 'shop') },
    reading,
    'stopped',
    /topic dead.*admin client .*user shop.*Create on the topic/,
  ],
  ['is a source without a login', { 'connector.class': 'Reader' }, [], 'waiting', /acknowledge.* producer\.override\./],
  [
    'is a source that may not write',
    { 'connector.class': 'Reader', ...producer },
    [],
    'stopped',
    /orders.*user shop.*Write/,
  ],
])('the status and the health of a task that %s say so', ([, config, acls, state, reason]) =>
  simulateConnect(
    async (simulated) => {
      const { task } = await run(simulated, config, acls)
      await simulated.world.sleep(5_000)
      for (let second = 0; second < 40; second++) {
        expect(task()).toMatchObject({
          trace: expect.stringMatching(reason),
          health: { state, reason: expect.stringMatching(reason) },
        })
        await simulated.world.sleep(1_000)
      }
      expect(task().trace).not.toMatch(/-secret|typo/)
    },
    1,
    secured,
  ),
)

test('a sink continues by itself when the ACLs for its dead letters and its topic return', () =>
  simulateConnect(
    async (simulated) => {
      const { client, eventually, values } = simulated
      const { task, reaches, written } = await run(simulated, { ...tolerant, ...producer }, reading)
      await eventually(() => expect(task().trace).toMatch(/dead letters/))
      expect(written).toEqual(['good'])
      succeeded(await client.admin.acls.create([writeDead]))
      await reaches('working')

      for (const [acl, value, reason] of [
        [writeDead, 'bad', /dead letter could not be written to dead.*user shop.*Write/],
        [readTopic, 'later', /orders.*user shop.*Read on the topic/],
      ] as const) {
        succeeded(await client.admin.acls.delete([acl]))
        await simulated.world.sleep(2_000)
        await client.produce('orders', [{ value }])
        await eventually(() =>
          expect(task()).toMatchObject({ state: 'RESTARTING', health: { reason: expect.stringMatching(reason) } }),
        )
        succeeded(await client.admin.acls.create([acl]))
        await reaches('working')
      }
      expect([[...new Set(written)], await values('dead')]).toEqual([['good', 'later'], ['bad']])
    },
    1,
    secured,
  ))

test('the sink of a standalone worker waits while the brokers are away', () =>
  simulateConnect(
    async (simulated) => {
      const { task, reaches, written } = await run(simulated, sink, reading)
      await simulated.eventually(() => expect(written).toEqual(['good']))
      simulated.world.node('broker').kill()
      await reaches('waiting')
      expect(task().trace).toMatch(/cannot read its topics: .*broker:9094/)
      await simulated.broker.start()
      await reaches('working')
    },
    1,
    secured,
  ))
