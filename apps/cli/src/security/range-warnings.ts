import type { Acl, Admin } from '@ottla/client'
import { bindingOf, describeAcl, findRangeProblem } from '@ottla/security/acl'
import { printable } from '../output/printable.ts'

/** Warns of the ACLs whose ranges have no effect, and returns whether the cluster enforces valid ranges. */
export async function checkRanges(admin: Admin, acls: readonly Acl[]): Promise<boolean> {
  const matchesRanges = await admin.acls.enforcesRanges(acls)
  for (const acl of acls) {
    const problem = findRangeProblem(acl.host, matchesRanges)
    if (problem === undefined) continue
    const warning = `${describeAcl(bindingOf(acl))} matches no client: ${problem}`
    process.stderr.write(`ottla: ${printable(warning)}\n`)
  }
  return matchesRanges
}
