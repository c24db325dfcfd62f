import { ANOMALY_KINDS } from './anomalies.ts'
import { GROUP_COORDINATOR, leaderOf, TRANSACTION_COORDINATOR, writesTo } from './outages.ts'
import { PARTITIONS } from './topic.ts'
import type { ClusterReport } from './workload.ts'

const EXAMPLES_MAX = 5

/** Returns one line for each failure and anomaly in the report. */
export function problemsOf({ anomalies, failures }: ClusterReport): string[] {
  return [...failures, ...Object.values(anomalies).flat()]
}

export function outageLine(outagesMs: ReadonlyMap<string, number>): string {
  const seconds = (subjects: readonly string[]) =>
    `${subjects.map((subject) => ((outagesMs.get(subject) ?? 0) / 1000).toFixed(1)).join(' ')} s`
  return [
    `no leader ${seconds(PARTITIONS.map(leaderOf))}`,
    `no write ${seconds(PARTITIONS.map(writesTo))}`,
    `no coordinator ${seconds([GROUP_COORDINATOR, TRANSACTION_COORDINATOR])}`,
  ].join(', ')
}

export function reportLines(report: ClusterReport): string[] {
  const counted = (name: string, cases: readonly string[]) => [
    `${name}: ${cases.length === 0 ? 'none' : cases.length}`,
    ...cases.slice(0, EXAMPLES_MAX).map((line) => `  ${line}`),
  ]
  return [
    `${report.acknowledgedRecords} records were acknowledged; the log holds ${report.records}`,
    `at the longest: ${outageLine(report.longestOutagesMs)}`,
    ...[...report.errors].map(([error, count]) => `excused by the faults: ${error} (${count})`),
    ...ANOMALY_KINDS.flatMap((kind) => counted(kind, report.anomalies[kind])),
    ...counted('other failures', report.failures),
  ]
}
