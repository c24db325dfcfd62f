import {
  chmodSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { startBroker, type TestKafka } from '@ottla/testing'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { captured } from '../testing/run-ottla.ts'
import { LineReader, linesOf } from './console/line-reader.ts'
import { installKafkaNames } from './install-names.ts'
import { runTool, toolList } from './tool-list.ts'

let kafka: TestKafka
let folder: string

beforeAll(async () => {
  kafka = await startBroker({ timeout: '2m' })
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'ottla-kafka-tools-')))
})

afterAll(async () => {
  await kafka.close()
  rmSync(folder, { recursive: true })
})

async function tool(line: string, input: string | Buffer = '') {
  const [name = '', ...args] = line.split(' ')
  const stdin = vi.spyOn(process, 'stdin', 'get').mockReturnValue(Readable.from([Buffer.from(input)]) as never)
  try {
    return await captured(() => runTool([name, '--bootstrap-server', kafka.bootstrapServers, ...args]))
  } finally {
    stdin.mockRestore()
  }
}

test('kafka-topics creates, describes, alters and deletes', async () => {
  expect(await tool('kafka-topics.sh --create --topic a --config retention.ms=5')).toMatchObject({
    code: 0,
    out: 'Created topic a.\n',
  })
  expect(await tool('kafka-topics --create --topic a')).toMatchObject({
    code: 1,
    out: expect.stringContaining('already exists'),
  })
  expect(await tool('kafka-topics --create --topic a --if-not-exists')).toMatchObject({ code: 0, out: '' })
  await tool('kafka-topics --alter --topic a --partitions 2')
  const { out } = await tool('kafka-topics -describe --topic=a,b')
  expect(out).toMatch(
    /^Topic: a\tTopicId: \S{22}\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: .*retention.ms=5\n/,
  )
  expect(out).toContain('\tTopic: a\tPartition: 1\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: \n')
  expect(await tool('kafka-topics --delete --topic a --topics-with-overrides')).toMatchObject({ code: 1, out: '' })
  await tool('kafka-topics --delete --topic a')
  expect((await tool('kafka-topics --list --topic a')).out).toBe('\n')
})

test('the console tools preserve keys, headers, tombstones and binary values', async () => {
  const reading = ['parse.key=true', 'parse.headers=true', 'null.marker=-']
    .map((one) => `--reader-property ${one}`)
    .join(' ')
  const input = Buffer.concat([
    Buffer.from('\ufeffh:ü\tk\t'),
    Buffer.from([0xff]),
    Buffer.from('\r\n-\tk\t-\nbad\nh:1\tk\tlost\n'),
  ])
  expect(await tool(`kafka-console-producer --topic lines ${reading}`, input)).toMatchObject({
    code: 1,
    err: expect.stringContaining('line 3 has no headers.delimiter'),
  })
  await kafka.topic('lines').expectRecords([
    { headers: { h: 'ü' }, value: Buffer.from([0xff]) },
    { key: 'k', value: null },
  ])
  const printing = '--formatter-property print.key=true --formatter-property print.offset=true'
  const { bytes, err } = await tool(
    `kafka-console-consumer --topic lines --partition 0 --offset 0 --max-messages 2 ${printing}`,
  )
  expect([bytes.toString('latin1'), err]).toEqual([
    'Offset:0\tk\t\xff\nOffset:1\tk\tnull\n',
    'Processed a total of 2 messages\n',
  ])
})

test('a rejected record fails the console producer only with --sync', async () => {
  for (const [flag, code] of [
    ['', 0],
    [' --sync', 1],
  ] as const) {
    kafka.faults.fail('Produce', 'INVALID_RECORD')
    expect(await tool(`kafka-console-producer --topic refused${flag}`, 'a\n')).toMatchObject({
      code,
      err: expect.stringContaining('INVALID_RECORD'),
    })
  }
})

test('a group commits the printed records, and its offsets can be described and reset', async () => {
  await kafka.topic('orders').produce('a', 'b', 'c')
  expect(
    (await tool('kafka-console-consumer --topic orders --group billing --from-beginning --max-messages 2')).out,
  ).toBe('a\nb\n')
  expect((await tool('kafka-consumer-groups --describe --group billing')).out).toMatch(
    /\nbilling +orders +0 +2 +3 +1 +- /,
  )
  await tool('kafka-consumer-groups --reset-offsets --group billing --topic orders --shift-by -1 --execute')
  expect((await tool('kafka-console-consumer --topic orders --group billing --max-messages 1')).out).toBe('b\n')
  expect(await tool('kafka-consumer-groups --describe --group none')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^\nError: /),
  })

  writeFileSync(join(folder, 'delete.json'), '{"partitions":[{"topic":"orders","partition":0,"offset":2}]}')
  expect((await tool(`kafka-delete-records --offset-json-file ${join(folder, 'delete.json')}`)).out).toContain(
    'orders-0\tlow_watermark: 2',
  )
  expect((await tool('kafka-get-offsets --topic-partitions ord.*:0-1 --time -2')).out).toBe('orders:0:2\n')
})

test('the Streams reset deletes only the internal topics of its application', async () => {
  await Promise.all(
    ['app-input', 'app-counts-changelog', 'other-counts-changelog'].map((name) => kafka.topic(name).produce('a')),
  )
  expect((await tool('kafka-streams-application-reset --application-id app --input-topics app-input')).code).toBe(0)
  expect((await tool('kafka-topics --list --topic app.*,other.*')).out).toBe('app-input\nother-counts-changelog\n')
  expect(await kafka.group('app').offsets()).toMatchObject([{ topic: 'app-input', committed: 0 }])
})

test('a CRLF that is split across two chunks counts as one line break', async () => {
  const values: string[] = []
  for await (const lines of linesOf(
    Readable.from(['a\r', '\nb', 'c\r', '\n', '\nd'].map((text) => Buffer.from(text))),
  )) {
    values.push(...lines.map((line) => String(new LineReader(new Map()).read(line).value)))
  }
  expect(values).toEqual(['a', 'bc', '', 'd'])
})

test("the flags of Kafka 3.9's tools work", async () => {
  await kafka.topic('old').produce('a')
  const run = (line: string) => captured(() => runTool(line.replace('BROKER', kafka.bootstrapServers).split(' ')))
  expect(await run('kafka-get-offsets --broker-list=BROKER --topic old')).toMatchObject({ out: 'old:0:1\n', err: '' })
  expect(await tool('kafka-get-offsets --broker-list other --topic old')).toMatchObject({
    out: 'old:0:1\n',
    err: 'Warning: --broker-list is ignored, because --bootstrap-server is given.\n',
  })
  const reading = '--whitelist ol. --from-beginning --max-messages 1 --formatter kafka.tools.DefaultMessageFormatter'
  expect((await tool(`kafka-console-consumer ${reading}`)).out).toBe('a\n')
  expect((await run('kafka-verifiable-producer --broker-list BROKER --topic old --max-messages 1')).out).toContain(
    '"acked":1',
  )
  expect((await tool('kafka-configs --alter --force --topic old --add-config retention.ms=5000000')).code).toBe(0)
  for (const line of ['kafka-topics --list --zookeeper zk:2181', 'kafka-acls --authorizer-properties a=b --list']) {
    expect(await run(line)).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringMatching(/Use --bootstrap-server.*advertises to other containers/s),
    })
  }
})

// The expected results are those of Apache Kafka 4.3.1.
test.each([
  ['kafka-storage version-mapping -r=3.9', 'metadata.version=21'],
  ['kafka-storage version-mapping -r3.9', 'metadata.version=21'],
  ['kafka-storage version-mapping --rel 3.9', 'metadata.version=21'],
  ['kafka-storage version-mapping --release=3.9', 'metadata.version=21'],
  ['kafka-storage version-mapping -r==3.9', '=3.9'],
  ['kafka-storage version-mapping -r =3.9', '=3.9'],
  ['kafka-cluster cluster-id -b=BROKER', 'Cluster ID: '],
  ['kafka-reassign-partitions -list -bootstrap-server=BROKER', 'No partition reassignments found'],
  ['kafka-reassign-partitions --lis --bootstrap-server BROKER', "unknown option '--lis'"],
  ['kafka-reassign-partitions --execute --throttle 1MB', "'1MB' is not an integer"],
])('parses %s as Kafka does', async (line, expected) => {
  const { out, err } = await captured(() => runTool(line.replace('BROKER', kafka.bootstrapServers).split(' ')))
  expect(out + err).toContain(expected)
})

test('an unavailable tool explains why', async () => {
  expect(toolList.size).toBe(44)
  expect(await tool('kafka-run-class')).toMatchObject({ code: 1, err: expect.stringContaining('Java class') })
})

test("install-kafka-names replaces its own links, and no other program's files", async () => {
  const [program, bin] = [join(folder, 'ottla.js'), join(folder, 'bin')]
  writeFileSync(program, '')
  chmodSync(program, 0o755)
  const install = (force: boolean) => captured(() => installKafkaNames(bin, program, { force }))
  for (let time = 0; time < 2; time++) expect((await install(false)).code).toBe(0)
  expect(readlinkSync(join(bin, 'kafka-topics.sh'))).toBe(program)
  expect(readdirSync(bin)).not.toContain('kafka-run-class')
  rmSync(join(bin, 'kafka-topics'))
  writeFileSync(join(bin, 'kafka-topics'), 'of Apache Kafka')
  expect(await install(false)).toMatchObject({ code: 1, err: expect.stringContaining('add --force') })
  await install(true)
  expect(lstatSync(join(bin, 'kafka-topics')).isSymbolicLink()).toBe(true)
})

test('connect-plugin-path lists the plug-ins that load, and reports those that fail', async () => {
  const plugins = mkdtempSync(join(folder, 'plugins-'))
  const sink = "{ kind: 'sink', className: 'shop.MailSinkConnector', version: '1.2', config: {}, startTask() {} }"
  writeFileSync(join(plugins, 'mail.mjs'), `export const sink = ${sink}`)
  writeFileSync(join(plugins, 'old.jar'), '')
  const list = (path: string) => captured(() => runTool(['connect-plugin-path', 'list', '--plugin-path', path]))
  const { out, err, code } = await list(plugins)
  expect(out).toContain(
    `\nshop.MailSinkConnector\tMailSinkConnector\tMailSink\t1.2\tsink\ttrue\ttrue\t${plugins}/mail.mjs\n`,
  )
  expect([code, err]).toEqual([0, expect.stringContaining('old.jar: Error: a Java plug-in cannot run')])
  expect((await list(join(plugins, 'none'))).code).toBe(3)
})

test('the share tools read, reject, measure, describe and delete', async () => {
  await tool('kafka-console-producer --topic jobs', 'a\n12345678\nc\n')
  const reset = 'kafka-share-groups --reset-offsets --group pickers --topic jobs --to-earliest --execute'
  await tool(reset)
  const reading = 'kafka-console-share-consumer --topic jobs --group pickers --max-messages 3'
  expect(await tool(`${reading} --release`)).toMatchObject({ code: 0, out: 'a\n12345678\nc\n' })
  const long = '--value-deserializer org.apache.kafka.common.serialization.LongDeserializer'
  const rejecting = await tool(`${reading} ${long} --reject-message-on-error --formatter-property print.delivery=true`)
  expect(rejecting.out).toBe('Delivery:2\t3544952156018063160\n')
  expect(rejecting.err).toContain('Rejecting offset 2 of jobs-0')
  expect((await tool('kafka-share-groups --describe --group pickers')).out).toMatch(/^pickers +jobs +0 +\d +0$/m)
  await tool(reset)
  const measuring = 'kafka-share-consumer-perf-test --topic jobs --group pickers --num-records 2 --timeout 60000'
  expect((await tool(measuring)).out).toMatch(/, 2, \d+\n$/)
  const { out } = await tool('kafka-verifiable-share-consumer --topic jobs --group-id pickers --max-messages 1')
  expect(JSON.parse(out.split('\n')[2]!)).toMatchObject({
    name: 'offsets_acknowledged',
    partitions: [{ offsets: [2] }],
    success: true,
  })
  const formatter = 'org.apache.kafka.tools.consumer.group.share.ShareGroupStateMessageFormatter'
  const state = await tool(
    `kafka-console-consumer --topic __share_group_state --from-beginning --max-messages 1 --formatter ${formatter}`,
  )
  expect(JSON.parse(state.out)).toMatchObject({ key: { type: 0, data: { groupId: 'pickers', partition: 0 } } })
  expect((await tool('kafka-share-groups --delete --group pickers')).out).toContain("('pickers') was successful")
})

test('kafka-producer-perf-test writes keys in turn, or at random from a seed', async () => {
  const keysOf = async (topic: string, flags: string) => {
    await tool(
      `kafka-producer-perf-test --topic ${topic} --num-records 12 --throughput -1 --record-size 5 --record-key-range 5 --key-distribution ${flags}`,
    )
    const { out } = await tool(
      `kafka-console-consumer --topic ${topic} --partition 0 --offset 0 --max-messages 12 --formatter-property print.key=true`,
    )
    return out.replace(/\t.*\n/g, '')
  }
  expect(await keysOf('in-turn', 'range')).toBe('012340123401')
  const drawn = await keysOf('drawn', 'random')
  expect(await keysOf('drawn-again', 'random')).toBe(drawn)
  expect(await keysOf('reseeded', 'random --random-seed 7')).not.toBe(drawn)
})

test('kafka-cluster api-versions lists the versions of each broker', async () => {
  expect((await tool('kafka-broker-api-versions')).out).toContain('ApiVersions(18): 0 to 5 [usable: 5]')
  expect(await captured(() => runTool(['kafka-cluster', 'api-versions', '-b', kafka.bootstrapServers]))).toEqual(
    await tool('kafka-broker-api-versions'),
  )
})
