import { reportSkip, until } from '@ottla/rig'
import { SmallDisk } from '../full-disk/small-disk.ts'
import { Cluster, CONTROLLER_IDS } from './cluster.ts'
import { TopicCreator } from './topic-creator.ts'

const DISK_BYTES = 32 * 1024 * 1024

/**
 * Fills the active controller's disk. Another controller must take over, and the first must catch up once it has space.
 * Reports a skip if no small disk can be mounted.
 */
export async function fillController(say: (line: string) => void): Promise<void> {
  const disks = new Map<number, SmallDisk>()
  try {
    for (const id of CONTROLLER_IDS) {
      const disk = await SmallDisk.mount(DISK_BYTES)
      if (typeof disk === 'string') {
        reportSkip(`the full disk: a small disk cannot be mounted here (${disk})`)
        return
      }
      disks.set(id, disk)
    }
    await fillLeader(disks, say)
  } finally {
    for (const disk of disks.values()) await disk.unmount()
  }
}

async function fillLeader(disks: ReadonlyMap<number, SmallDisk>, say: (line: string) => void): Promise<void> {
  const cluster = new Cluster()
  let creator: TopicCreator | undefined
  try {
    await cluster.launch(new Map([...disks].map(([id, { data }]) => [id, data])))
    creator = await TopicCreator.start('full', cluster.bootstrap)
    const leaderId = await cluster.leaderId()
    const [node, disk] = [cluster.nodes.get(leaderId)!, disks.get(leaderId)!]
    disk.fill(0)
    await until('another controller leads', async () => ![leaderId, -1].includes(await cluster.leaderId()))
    const before = creator.answered.size
    await until('topics are created again', async () => creator!.answered.size > before)
    disk.makeRoom()
    const hasEnded = await node.ended(1).then(
      () => true,
      () => false,
    )
    if (hasEnded) await node.start()
    await creator.stop()
    await cluster.untilAllKnow([...creator.answered])
    const what = hasEnded ? 'ended, and was started again' : 'waited for room'
    say(
      `controller ${leaderId} had a full disk and ${what}: all ${creator.answered.size} topics that were answered are there`,
    )
  } catch (error) {
    throw new Error(cluster.lastWords, { cause: error })
  } finally {
    await creator?.stop()
    await cluster.dispose()
  }
}
