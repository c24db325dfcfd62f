import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { runTool } from '../../kafka-tools/tool-list.ts'
import { type CommandFixture, startCommandFixture } from '../../testing/command-fixture.ts'

let kafka: CommandFixture
beforeAll(async () => {
  kafka = await startCommandFixture()
})
afterAll(() => kafka.stop())

const json = async (...args: string[]) => JSON.parse((await kafka.ottla('perf', ...args, '-o', 'json')).out)

/** Returns a tool's output with each timing-dependent number replaced by `n`. */
async function tool(line: string): Promise<string> {
  let out = ''
  const spy = vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    out += text
    return true
  })
  await runTool([...line.split(' '), '--bootstrap-server', kafka.bootstrap]).finally(() => spy.mockRestore())
  return out.replace(/[\d.]+(?= ms| \w+\/sec)|(?<== |\t)[\d.]+/g, 'n')
}

it('counts the records that it actually writes and reads', async () => {
  await kafka.topic('load', 2)
  expect(await json('produce', 'load', '-n', '2500', '--size', '10')).toMatchObject({ records: 2_500, bytes: 25_000 })
  const trips = await json('e2e', 'load', '-n', '5', '--size', '0')
  expect([trips.records, trips.latency.p50Ms > 0]).toEqual([5, true])
  expect(await kafka.contents('load')).toHaveLength(2_505)
  expect(await json('consume', 'load')).toMatchObject({ records: 2_505, bytes: 25_000, latency: null })
  expect(await json('consume', 'load', '-n', '7')).toMatchObject({ records: 7 })
})

it('fails when the broker rejects the records', async () => {
  await kafka.client.admin.createTopic({ name: 'tiny', configs: { 'max.message.bytes': '100' } })
  expect(await kafka.ottla('perf', 'produce', 'tiny', '-n', '3', '--size', '200')).toMatchObject({ code: 1, out: '' })
})

it("prints the output of Kafka's tools", async () => {
  const rest =
    'records sent, n records/sec (n MB/sec), n ms avg latency, n ms max latency, n ms 50th, n ms 95th, n ms 99th, n ms 99.9th.'
  const produced = await tool(
    'kafka-producer-perf-test --topic t --num-records 12 --payload-monotonic --throughput -1 --warmup-records 2 --transactional-id x --reporting-interval 600000',
  )
  expect(produced.split('\n').slice(1)).toEqual([`12 ${rest}`, `10 steady state ${rest}`, ''])
  expect((await kafka.ottla('consume', 't', '--from', ':end', '-f', '%v')).out).toBe('01234567891011')
  expect(
    await tool('kafka-consumer-perf-test --topic t --num-records 12 --hide-header --date-format yyyy --timeout 60000'),
  ).toMatch(/^\d{4}, \d{4}, 0\.0000, [\d.]+, 12(, [\d.]+){5}\n$/)
  expect(
    await tool('kafka-e2e-latency --topic t --num-records 3 --producer-acks all --record-size 5 --num-headers 1'),
  ).toBe('0\tn\nAvg latency: n ms\nPercentiles: 50th = n, 99th = n, 99.9th = n\n')
})
