import { type FuzzCase, sourcesOf } from './fuzz-case.ts'
import { listRelations } from './relation.ts'

/** A failure that depends on timing shrinks badly, and must not hold up a sweep. */
const ATTEMPTS_MAX = 120

/** Returns the smallest case found that still fails: with fewer faults, servers and records, or only a subquery. */
export async function shrink(failed: FuzzCase, fails: (candidate: FuzzCase) => Promise<boolean>): Promise<FuzzCase> {
  let smallest = failed
  let attempts = 0
  const attempt = async (change: Partial<FuzzCase>) => {
    const isSame = Object.entries(change).every(([name, value]) => smallest[name as keyof FuzzCase] === value)
    if (isSame || ++attempts > ATTEMPTS_MAX || !(await fails({ ...smallest, ...change }))) return false
    smallest = { ...smallest, ...change }
    return true
  }
  const removeParts = async (list: 'faults' | 'records') => {
    for (let size = smallest[list].length; size > 0; size = Math.min(size >> 1, smallest[list].length)) {
      for (let start = 0; start < smallest[list].length;)
        if (!(await attempt({ [list]: smallest[list].toSpliced(start, size) }))) start += size
    }
  }
  await removeParts('faults')
  await attempt({ serverCount: 1, faults: smallest.faults.map((fault) => ({ ...fault, instance: 0 })) })
  for (const change of [{ partitionCount: 1 }, { isReplaced: false }, { rejectsNullKeys: false }]) await attempt(change)
  for (const query of listRelations(failed.query).slice(0, -1)) {
    const records = failed.records.filter(({ source }) => sourcesOf(query).some(({ name }) => name === source))
    if (query.source === undefined && (await attempt({ query, records }))) break
  }
  await removeParts('records')
  return smallest
}
