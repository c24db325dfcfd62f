import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { InputError } from '../../errors/report.ts'
import { type OutputFormat, printOutcome } from '../../output/format.ts'
import { type ConnectorKind, connectorProject } from './connector-project.ts'

export interface NewConnectorOptions {
  readonly kind: ConnectorKind
  readonly directory?: string
  readonly output?: OutputFormat
}

/** `ottla connect new`. Writes only into a new or empty directory. */
export function newConnector(name: string, { kind, directory, output }: NewConnectorOptions): void {
  const project = connectorProject(name, kind)
  const folder = directory ?? project.folder
  try {
    if (existsSync(folder) && readdirSync(folder).length > 0) throw new Error('it is not empty')
    for (const [path, text] of Object.entries(project.files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true })
      writeFileSync(join(folder, path), text)
    }
  } catch (cause) {
    throw new InputError(`cannot create the connector in ${folder}: ${(cause as Error).message}`, { cause })
  }
  const sentence = `created a ${kind} in ${folder}; install @ottla/connect there with --save-dev, then run npm test`
  printOutcome(sentence, { kind, folder, files: Object.keys(project.files) }, output)
}
