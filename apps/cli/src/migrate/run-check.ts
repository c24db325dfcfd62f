import { exitCode } from '@ottla/app-kit/exit-code'
import { openableFeatures } from '@ottla/broker/format'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { type OutputFormat, printRows } from '../output/format.ts'
import { describeMarkerRisk, obstaclesOf } from './obstacles.ts'

export interface CheckOptions extends ClusterAccess {
  readonly output: OutputFormat
}

export async function check(options: CheckOptions): Promise<void> {
  const levels = new Map([...openableFeatures].map(([name, { max }]) => [name, max]))
  const obstacles = await withClient(options, async ({ admin }) => {
    const found = await obstaclesOf(admin, levels)
    const warning = describeMarkerRisk(await admin.topics.list())
    if (warning !== undefined) process.stderr.write(`warning: ${warning}\n`)
    return found
  })
  if (obstacles.length > 0 || options.output !== 'table') printRows(obstacles, ['what', 'name', 'why'], options.output)
  if (obstacles.length === 0) {
    process.stderr.write(
      'the next broker can be moved: Ottla serves all that this cluster uses, and all replicas are in sync\n',
    )
    return
  }
  const names = obstacles.map(({ what, name }) => `${what} ${name}`)
  const more = names.length > NAMED ? ` and ${names.length - NAMED} more` : ''
  process.stderr.write(`ottla: do not move a broker yet; obstacles: ${names.slice(0, NAMED).join(', ')}${more}\n`)
  process.exitCode = exitCode.failed
}

const NAMED = 5
