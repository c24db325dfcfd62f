import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { main } from '../main.ts'
import { captured } from '../testing/run-ottla.ts'

let disk: DiskBroker
beforeAll(async () => {
  disk = await startDiskBroker({ settings: { 'log.retention.ms': '1000000' } })
  await run('topics create orders')
})
afterAll(() => disk.stop())

/** Returns the command's stdout and stderr, preceded by its exit code if that is not 0. */
async function run(line: string): Promise<string> {
  const { out, err, code } = await captured(() => main([...line.split(' '), '--bootstrap-server', disk.bootstrap]))
  return code === 0 ? out + err : `${code} ${out}${err}`
}

it('resolves a value from the topic, then the broker, then the broker defaults, then the file', async () => {
  const inForce = async () => JSON.parse(await run('configs describe --topic orders retention.ms -o json'))[0]
  const layers = [
    ['--topic orders retention.ms', 'topic'],
    ['--broker 1 log.retention.ms', 'dynamic-broker'],
    ['--broker-defaults log.retention.ms', 'dynamic-default-broker'],
  ]
  for (const [index, [place]] of layers.entries()) await run(`configs set ${place}=500000${index}`)
  for (const [index, [place, source]] of layers.entries()) {
    expect(await inForce()).toMatchObject({ value: `500000${index}`, source })
    await run(`configs delete ${place}`)
  }
  expect(await run('configs set --topic orders retention.ms=1 --dry-run')).toBe(
    'would set retention.ms for topic orders\n',
  )
  expect(await inForce()).toMatchObject({ value: '1000000', source: 'static-broker' })
})

it('sets, explains and deletes quotas', async () => {
  await run('quotas set --user ann producer_byte_rate=10MiB')
  await run('quotas set --client web producer_byte_rate=1 consumer_byte_rate=1.5kB')
  expect(JSON.parse(await run('quotas why --user ann --client web -o json'))).toEqual([
    { user: 'ann', quota: 'producer_byte_rate', value: 10_485_760 },
    { clientId: 'web', quota: 'consumer_byte_rate', value: 1_500 },
  ])
  await run('quotas delete --client web')
  expect(await run('quotas list')).toMatch(/^USER.*\nann +- +- +producer_byte_rate +10485760\n$/)
})

it('prints the output of kafka-configs', async () => {
  const pair = '--entity-type users --entity-default --entity-type clients --entity-name app'
  await run(`kafka-configs --alter ${pair} --add-config producer_byte_rate=10485760,request_percentage=50`)
  expect(await run(`kafka-configs --describe ${pair}`)).toBe(
    "Quota configs for the default user-principal, client-id 'app' are producer_byte_rate=1.048576E7, request_percentage=50.0\n",
  )
  expect(
    await run('kafka-configs --alter --topic orders --add-config cleanup.policy=[compact,delete],segment.ms=9999'),
  ).toBe('Completed updating config for topic orders.\n')
  expect(await run('kafka-configs --describe --topic orders')).toContain(
    '\n  cleanup.policy=compact,delete sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:',
  )
  await run(
    'kafka-configs --alter --user bo --add-config SCRAM-SHA-256=[iterations=4097,password=a,b],SCRAM-SHA-512=[password=c]',
  )
  expect(await run('kafka-configs --describe --user bo')).toContain(
    'are SCRAM-SHA-256=iterations=4097, SCRAM-SHA-512=iterations=4096\n',
  )
})

it.each([
  ['configs set retention.ms=1', /^2 .*name an entity/],
  ['configs set --broker 9 log.retention.ms=1', /^1 .*broker 9 is not running/],
  ['configs describe --topic orders retention', /^1 .*has no setting retention/],
  ['configs set --broker-logger 1 root=LOUD', /^1 .*not a valid level/],
  ['quotas set --user ann producer_byte_rate=fast', /^2 .*not a number of bytes/],
  ['quotas set --user ann --ip ::1 producer_byte_rate=1', /^2 .*name one entity/],
  ['quotas delete --user cleo speed', /^1 .*has no quota speed/],
  ['kafka-configs --alter --topic orders --add-config cleanup.policy=compact,delete', /^1 .*entry 2/],
])('rejects %s', async (line, expected) => {
  expect(await run(line)).toMatch(expected)
})
