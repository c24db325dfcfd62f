import { expect, it } from 'vitest'
import { alertRules } from './alerts.ts'
import { dashboardFiles } from './dashboards.ts'
import { allMetrics } from './metrics-page.ts'
import { checked } from './query-check.ts'

it('rejects metrics and labels that the broker does not have', () => {
  expect(() => checked('rate(kafka_server_bytes_in[5m])')).toThrow('no metric kafka_server_bytes_in')
  expect(() => checked('sum by (group) (kafka_consumergroup_lag)')).toThrow('label group')
  expect(() => checked('kafka_server_leaders{topic=~"a"}')).toThrow('label topic')
})

it('accepts every query of the dashboards and alerts', () => {
  for (const write of [alertRules, ...Object.values(dashboardFiles)]) expect(write()).toContain('kafka_')
})

it('defines each metric name once, and uses no label that a scraper adds', () => {
  expect(new Set(allMetrics.map(({ name }) => name)).size).toBe(allMetrics.length)
  expect(
    allMetrics.filter(({ labels }) => labels.some((label) => ['broker', 'job', 'instance'].includes(label))),
  ).toEqual([])
})
