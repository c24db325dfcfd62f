import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type CommandFixture, startCommandFixture } from '../testing/command-fixture.ts'
import { runOttla } from '../testing/run-ottla.ts'

let kafka: CommandFixture
beforeAll(async () => {
  kafka = await startCommandFixture()
  await kafka.topic(
    'orders',
    1,
    [3, 2, 1].map((hours) => ({ value: 'v', timestampMs: Date.now() - hours * 3_600_000 })),
  )
  await kafka.client.admin.groups.commit('billing', [{ topic: 'orders', partition: 0, offset: 1 }])
})
afterAll(() => kafka.stop())

describe('live views', () => {
  it('print each update when not on a terminal', async () => {
    const { out } = await kafka.ottla('top', '-n', '2', '--interval', '1ms', '-o', 'ndjson')
    const update = { topics: [{ topic: 'orders', records: 3, writeRate: 0 }], groups: [{ group: 'billing', lag: 2 }] }
    expect(
      out
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toMatchObject([update, update])
    expect((await kafka.ottla('groups', 'watch', 'billing', '-n', '1', '--interval', '1ms')).out).toMatch(
      /\norders-0 +1 +3 +2 /,
    )
  })
})

describe('destructive commands', () => {
  it('describe the action in a dry run, and proceed without confirmation when not on a terminal', async () => {
    await kafka.topic('old', 2, [{ value: 'v' }])
    expect((await kafka.ottla('topics', 'delete', 'old', '--dry-run')).err).toBe(
      'would delete old (2 partitions, about 1 record)\n',
    )
    expect((await kafka.ottla('groups', 'delete', '--all-groups', '--dry-run')).err).toContain('offsets of billing')
    await kafka.ottla('groups', 'delete-offsets', '--group', 'billing', '--topic', 'orders', '--dry-run')
    expect(await kafka.client.admin.groups.committed('billing')).toHaveLength(1)
    expect((await kafka.ottla('topics', 'delete', 'old', 'none', '--if-exists', '-o', 'yaml')).out).toBe(
      '- topic: old\n  deleted: true\n- topic: none\n  deleted: false\n',
    )
  })
})

it('resets a group to a relative time, and reports the absolute time', async () => {
  const { out, err } = await kafka.ottla(
    'groups',
    'reset-offsets',
    'billing',
    '--all-topics',
    '--to-datetime',
    '-90m',
    '-o',
    'json',
  )
  expect(JSON.parse(out)).toMatchObject([{ newOffset: 2 }])
  expect(err).toMatch(/^-90m is \d{4}-/)
})

describe('completion', () => {
  const complete = async (line: string) =>
    (await runOttla('completion', 'words', '--', ...line.replace('BROKER', kafka.bootstrap).split(' '))).out.match(
      /^[^\t\n]+/gm,
    ) ?? []

  it.each([
    ['topi', ['topics']],
    ['groups res', ['reset-offsets']],
    ['consume --fi', ['--filter']],
    ['consume -o nd', ['ndjson']],
    ['consume --output=y', ['--output=yaml']],
    ['consume -b BROKER other ord', ['orders']],
    ['consume --bootstrap-server=BROKER -g ', ['billing']],
    ['export -b BROKER orders ', [':files']],
    ['produce -b BROKER orders ', []],
  ])('completes %j', async (line, expected) => {
    expect(await complete(line)).toEqual(expected)
  })

  it('also takes the bootstrap server from the environment', async () => {
    vi.stubEnv('OTTLA_BOOTSTRAP_SERVER', kafka.bootstrap)
    const ids = await complete('log-dirs --broker ').finally(() => vi.unstubAllEnvs())
    expect(ids).toEqual([...kafka.client.metadata.brokers.keys()].map(String))
  })
})

it("takes units and rpk's spellings", async () => {
  const ottla = (line: string) => runOttla(...line.split(' '), `--brokers=${kafka.bootstrap}`)
  expect((await ottla('topic create weekly -p=2 -c=retention.ms=7d')).code).toBe(0)
  expect((await ottla('configs set --topic weekly segment.bytes=16MiB')).code).toBe(0)
  expect((await ottla('topic alter weekly -c retention.bytes=7d')).err).toContain("'7d' is not a size")
  const configs = { 'retention.ms': '604800000', 'segment.bytes': '16777216' }
  await vi.waitFor(async () => {
    expect(JSON.parse((await ottla('topic describe weekly -o=json')).out)).toMatchObject([
      { configs, partitions: [{}, {}] },
    ])
  }, 60_000)
  expect((await ottla('topic ls')).out).toContain('weekly')
  // A value that looks like a flag is left alone.
  await ottla('produce weekly --key --brokers --value -p=1')
  expect((await ottla('consume weekly --from :end -f=%k,%v')).out).toBe('--brokers,-p=1')
})
