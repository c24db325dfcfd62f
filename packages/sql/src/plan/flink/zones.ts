/** Implements `table.local-time-zone`. A TIMESTAMP_LTZ is an instant, and gets its fields and windows from that zone. */
import { TimeZone } from '@ottla/java-compat/time-zone'
import { TIME_ZONE_SETTING } from '../../catalog/command.ts'
import { SqlError } from '../../errors.ts'
import { callOf, type Expression, stringOf } from '../../syntax/expression.ts'
import type { SqlType } from '../../types/sql-type.ts'
import type { PlanContext } from '../context.ts'

/** The id of a time zone. It is undefined for UTC, in which a plan needs no conversions. */
export type Zone = string | undefined

export const INSTANT: SqlType = { kind: 'TIMESTAMP', isInstant: true }

export function readZone({ settings }: PlanContext): Zone {
  const id = settings[TIME_ZONE_SETTING]?.trim()
  if (id === undefined || id === 'default') return undefined
  const zone = TimeZone.find(id)
  if (zone !== undefined) return zone === TimeZone.utc ? undefined : id
  throw new SqlError('invalid-property', `table.local-time-zone is ${JSON.stringify(id)}, which is not a time zone.`, {
    hint: "Write it like 'Europe/Berlin' or 'GMT+08:00'.",
  })
}

export function isInstant(type: SqlType | undefined): boolean {
  return type !== undefined && 'isInstant' in type
}

export function toLocal(instant: Expression, zone: Zone): Expression {
  return zone === undefined ? instant : callOf('FLINK.TO_LOCAL', instant, stringOf(zone))
}

/** `overlap` chooses between the two instants of a time that the clocks repeat. */
export function toInstant(local: Expression, zone: Zone, overlap: 'earlier' | 'later' = 'earlier'): Expression {
  return zone === undefined ? local : callOf('FLINK.TO_INSTANT', local, stringOf(zone), stringOf(overlap))
}
