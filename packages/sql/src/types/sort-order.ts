import { type Comparator, comparatorFor, identityOf } from './compare.ts'
import type { SqlType } from './sql-type.ts'

export interface SortOrder {
  readonly isDescending: boolean
  readonly isNullFirst: boolean
  /** The ICU locale in which strings are compared. Only a live view has it. */
  readonly locale?: string | undefined
}

/** PostgreSQL compares the bytes of two strings that a collation does not tell apart. */
export function collatorFor(locale: string): (a: string, b: string) => number {
  const { compare } = new Intl.Collator(locale)
  return (a, b) => (a === b ? 0 : compare(a, b) || Buffer.compare(Buffer.from(a), Buffer.from(b)))
}

/** A container has no order in SQL, and gets one that is merely the same each time. */
const compareIdentities: Comparator = (a, b) => {
  const [x, y] = [identityOf(a)!, identityOf(b)!]
  return x === y ? 0 : x < y ? -1 : 1
}

/** Unlike the comparator of a type, the returned one also takes nulls. */
export function comparatorInOrder(type: SqlType, { isDescending, isNullFirst, locale }: SortOrder): Comparator {
  const compare =
    locale === undefined ? (comparatorFor(type) ?? compareIdentities) : (collatorFor(locale) as Comparator)
  const [sign, nullSign] = [isDescending ? -1 : 1, isNullFirst ? -1 : 1]
  return (a, b) =>
    a === null || b === null ? nullSign * (Number(a === null) - Number(b === null)) : sign * compare(a, b)
}
