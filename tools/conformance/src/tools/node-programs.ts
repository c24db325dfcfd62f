import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { formatProperties } from '@ottla/platform'
import {
  type BrokerProgram,
  findJava,
  kafkaJars,
  ottlaFile,
  QUICK_START_FLAGS,
  runProgram,
  ToolError,
} from '@ottla/rig'
import { CLUSTER_ID } from './tool-stage.ts'

type Line = readonly [file: string, ...args: string[]]

/** Returns an Ottla node that is formatted with `ottla kafka-storage` and started with `ottla kafka-server-start`. */
export function ottlaByKafkaNames(): BrokerProgram {
  return program(
    'ottla',
    [process.execPath, ottlaFile(), 'kafka-storage'],
    [process.execPath, ottlaFile(), 'kafka-server-start'],
  )
}

export async function apacheKafkaNode(version: string): Promise<BrokerProgram> {
  const java: Line = [
    (await findJava()).java,
    '-Xmx384M',
    ...QUICK_START_FLAGS,
    '-cp',
    join(await kafkaJars(version), '*'),
  ]
  return program(`kafka ${version}`, [...java, 'kafka.tools.StorageTool'], [...java, 'kafka.Kafka'])
}

function program(name: string, [storage, ...storageArgs]: Line, [server, ...serverArgs]: Line): BrokerProgram {
  const fileIn = (folder: string) => join(folder, 'server.properties')
  return {
    name,
    settings: {},
    portCount: 1,
    async prepare({ folder, settings }) {
      writeFileSync(fileIn(folder), formatProperties(new Map(Object.entries(settings))))
      const args = [...storageArgs, 'format', '-t', CLUSTER_ID, '-c', fileIn(folder)]
      const { code, stdout, stderr } = await runProgram(storage, args, { timeoutMs: 180_000 })
      if (code !== 0) throw new ToolError(`${name} could not format ${folder}: ${stdout}${stderr}`)
    },
    command: ({ folder }) => ({ file: server, args: [...serverArgs, fileIn(folder)] }),
  }
}
