import { ToolError } from '@ottla/rig'
import { findRows } from '../duel/rows.ts'
import { type Figure, formatFigure, own, peer, type Results, type Row, ratio, readRows } from './rows.ts'

type Quote = (results: Results) => string

/** Quotes a figure of the rows whose names match, as one number or as a range. */
function quote(table: string, names: RegExp, figure: Figure): Quote {
  return (results) => {
    const values = readRows(results, table).flatMap((row) => (names.test(row.name) ? (figure(row) ?? []) : []))
    if (values.length === 0) throw new ToolError(`no row of ${table} that matches ${names} has the quoted figure`)
    return [...new Set([Math.min(...values), Math.max(...values)].map(formatFigure))].join(' to ')
  }
}

/** For a row of the duel with records of 1,000 bytes. */
function computeCpuSecondsPerGb(row: Row): number {
  return own('cpuMs')(row)! / 1000 / (findRows([row.name])[0]!.records / 1e6)
}

/** The figures that pages repeat in their text, by the name in their marker. */
export const quotedFigures: Readonly<Record<string, Quote>> = {
  setup: (results) => {
    const distinct = (field: 'node' | 'machine') => [...new Set(Object.values(results).map((one) => one[field]))]
    return `Node.js ${distinct('node').join(' and ')} on ${distinct('machine').join(' and ')}`
  },
  'broker-peak-mb': quote('broker', /./, own('peakMb')),
  'kafka-peak-mb': quote('broker', /./, peer('peakMb')),
  'replicated-cpu-ratio': quote('production', /./, ratio('brokerMicros')),
  'produce-cpu-ratio': quote('broker', /-in|-client/, ratio('cpuMs')),
  'fetch-cpu-ratio': quote('broker', /-out$/, ratio('cpuMs')),
  'produce-seconds-per-gb': quote('broker', /^1kb-in$/, computeCpuSecondsPerGb),
  'fetch-seconds-per-gb': quote('broker', /^1kb-out$/, computeCpuSecondsPerGb),
  'start-ms': quote('startup', /^a new folder$/, own('readyMs')),
  'idle-mb': quote('memory', /^idle$/, own('residentMb')),
  'replicated-percent': quote('cluster', /^acks=all/, own('share')),
  'client-cpu-ratio': quote('client', /./, own('cpuOfBestOther')),
  'cdc-cpu-ratio': quote('cdc', /./, ratio('cpuUs')),
  'streams-cpu-ratio': quote('streams', /./, ratio('cpuPerMillion')),
  'sql-stateless-cpu-ratio': quote('sql', /filter|projection/, ratio('perCpuSecond')),
  'sql-stateful-cpu-ratio': quote('sql', /count|window|join/, ratio('perCpuSecond')),
}
