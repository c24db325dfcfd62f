import { Codes, type WordOf } from './codes.ts'

/** The ACL operations and their protocol codes. */
export const operations = new Codes({
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  'cluster-action': 9,
  'describe-configs': 10,
  'alter-configs': 11,
  'idempotent-write': 12,
  'create-tokens': 13,
  'describe-tokens': 14,
  'two-phase-commit': 15,
})

/** An operation that an ACL allows or denies, such as `read` or `alter-configs`. */
export type Operation = WordOf<typeof operations>

/** The value of an authorized-operations field if the request did not ask for it. */
const NOT_ASKED = -2_147_483_648

/** Decodes an authorized-operations bit field. Returns `undefined` if the broker did not report the operations. */
export function operationsIn(bits: number): Operation[] | undefined {
  if (bits === NOT_ASKED) return undefined
  const found: Operation[] = []
  for (let code = 0; code < 32; code += 1) {
    const operation = (bits >>> code) & 1 ? operations.wordOf(code) : 'unknown'
    if (operation !== 'unknown') found.push(operation)
  }
  return found
}
