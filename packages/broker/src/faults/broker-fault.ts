import { gauge } from '@ottla/platform'
import type { ReadMetrics } from '../instruments/read-metric.ts'

/** The ways in which a running broker can be of no use to its partitions. */
const FAULTS = {
  'writes-fail': 'it cannot write its logs, usually because a disk is full',
  unreachable: 'its followers cannot reach it',
  'records-blocked': 'its followers reach it, but its records do not reach them',
  'requests-fail': 'its requests to the other brokers fail',
  'cut-off': 'it cannot reach the active controller, which has fenced it',
  'metadata-storage': 'it cannot store metadata',
} as const

export type FaultKind = keyof typeof FAULTS

/** Whether a leader with this fault cannot replicate its records. */
export function strandsRecords(kind: FaultKind): boolean {
  return kind === 'unreachable' || kind === 'records-blocked'
}

export interface BrokerFault {
  readonly kind: FaultKind
  /** The reason that the broker keeps its partitions. Without one, it has stepped aside. */
  readonly obstacle?: string
}

/** Returns the rest of a sentence whose subject is the broker. */
export function describeFault({ kind, obstacle }: BrokerFault): string {
  if (obstacle === undefined) return `has stepped aside, because ${FAULTS[kind]}`
  return `is faulty: ${FAULTS[kind]}. It keeps its partitions, because ${obstacle}`
}

export const faultMetrics: ReadMetrics<{ readonly fault: BrokerFault | undefined }> = {
  steppedAside: {
    ...gauge('kafka_server_stepped_aside', ['fault'], '1 while this broker is fenced because of the fault.'),
    read: ({ fault }) => toSeries(fault?.obstacle === undefined ? fault : undefined),
  },
  cannotStepAside: {
    ...gauge(
      'kafka_server_cannot_step_aside',
      ['fault'],
      '1 while this broker has the fault, but no other broker can safely take over.',
    ),
    read: ({ fault }) => toSeries(fault?.obstacle === undefined ? undefined : fault),
  },
}

function toSeries(present: BrokerFault | undefined) {
  return Object.keys(FAULTS).map((fault) => ({ labels: { fault }, value: Number(fault === present?.kind) }))
}
