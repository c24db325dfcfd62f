import {
  accessSync,
  constants,
  lstatSync,
  mkdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import { InputError } from '../errors/report.ts'
import { type OutputFormat, printOutcome } from '../output/format.ts'
import { availableTools } from './tool-list.ts'

/**
 * Links each tool name, with and without `.sh`, to the CLI. Changes nothing if any name is taken by another program's
 * file.
 */
export async function installKafkaNames(
  folder: string,
  program: string,
  { force = false, output }: { force?: boolean; output?: OutputFormat },
): Promise<void> {
  const tools = availableTools()
  const isWindows = process.platform === 'win32'
  const names = tools.flatMap((name) => (isWindows ? [`${name}.bat`] : [name, `${name}.sh`]))
  try {
    const target = realpathSync(program)
    if (!isWindows) accessSync(target, constants.X_OK)
    mkdirSync(folder, { recursive: true })
    const foreign = force ? [] : names.filter((name) => isForeign(join(folder, name)))
    if (foreign.length > 0) {
      throw new InputError(
        `${folder} already has other files with these names: ${foreign.join(', ')}. Choose another directory, or add --force`,
      )
    }
    for (const name of names) {
      const path = join(folder, name)
      rmSync(path, { force: true })
      if (isWindows) writeFileSync(path, `@"${process.execPath}" "${target}" ${basename(name, '.bat')} %*\r\n`)
      else symlinkSync(target, path)
    }
  } catch (cause) {
    if (cause instanceof InputError) throw cause
    throw new InputError(`cannot install the names in ${folder}: ${(cause as Error).message}`, { cause })
  }
  printOutcome(
    `Installed ${tools.length} tools in ${folder}. Put that directory on your PATH.`,
    { folder, tools },
    output,
  )
}

/** Whether the path is another program's file. A link to another Ottla installation may be replaced. */
function isForeign(path: string): boolean {
  const status = lstatSync(path, { throwIfNoEntry: false })
  return status !== undefined && !(status.isSymbolicLink() && basename(readlinkSync(path)) === 'ottla.js')
}
