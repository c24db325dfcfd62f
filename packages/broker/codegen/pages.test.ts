import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { apisPage } from './apis-page.ts'
import { configPage } from './config-page.ts'
import { metricsPage } from './metrics-page.ts'

const rowOf = (page: string, name: string) => page.split('\n').find((line) => line.startsWith(`| \`${name}\` |`))

it('has a row for every setting', () => {
  const page = configPage()
  expect(rowOf(page, 'log.index.interval.bytes')).toBe(
    '| `log.index.interval.bytes` | The number of appended bytes after which an entry is added to the offset index. | `4096` | an integer of at least 0 | cluster-wide | medium |',
  )
  expect(rowOf(page, 'authorizer.class.name')).toContain('*Rejected: Ottla loads no Java classes')
  expect(rowOf(page, 'node.id')).toContain('| required |')
  expect(rowOf(page, 'segment.ms')).toContain('| `log.roll.ms` |')
})

it('has a row for every metric', () => {
  expect(rowOf(metricsPage(), 'kafka_network_requests_total')).toBe(
    '| `kafka_network_requests_total` | Completed requests. | counter | count | `request`, `version` | `kafka.network:type=RequestMetrics,name=RequestsPerSec` |',
  )
})

it('lists the versions of each API that broker and controller listeners serve', () => {
  const [served, notServed] = apisPage(fileURLToPath(new URL('../../..', import.meta.url))).split(
    '## APIs that are not served',
  )
  expect(served).toMatch(/\[Produce\]\S+ \| 0-\d+ \| {2}\| 9\+ \|/)
  expect(served).toMatch(/\[Vote\]\S+ \| {2}\| 0-\d+ \|/)
  expect(served).not.toContain('[LeaderAndIsr]')
  expect(notServed).toContain('[LeaderAndIsr]')
})
