import type { SimulatedNode } from '@ottla/platform/simulated'
import { copyOn } from './replica-copies.ts'
import { demand } from './violation.ts'

/**
 * Checks that every in-sync replica has all acknowledged or consumed records, because any of them may become leader.
 * `committedEnd` must have been known before the metadata that lists these replicas became current.
 */
export function checkInSyncReplicas(folder: string, machines: readonly SimulatedNode[], committedEnd: number): void {
  for (const machine of machines) {
    const { end } = copyOn(machine, folder)
    demand(end >= committedEnd, () => {
      return `${machine.name} is in sync for ${folder} with a log that ends at ${end}, and ${committedEnd - 1} is committed`
    })
  }
}
