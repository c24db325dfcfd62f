import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { citations } from './checks/citations.ts'
import { cycles } from './checks/cycles.ts'
import { exportList } from './checks/export-list.ts'
import { fileMap } from './checks/file-map.ts'
import { folderOrder } from './checks/folder-order.ts'
import { lockFile } from './checks/lock-file.ts'
import { members } from './checks/members.ts'
import { names } from './checks/names.ts'
import { outsideWorld } from './checks/outside-world.ts'
import { plainProperties } from './checks/plain-properties.ts'
import { pureFolders } from './checks/pure-folders.ts'
import { rootManifest } from './checks/root-manifest.ts'
import { size } from './checks/size.ts'
import { snippets } from './checks/snippets.ts'
import { spreadArguments } from './checks/spread-arguments.ts'
import { unusedFiles } from './checks/unused-files.ts'
import type { Check, Finding } from './finding.ts'
import { Tree } from './tree.ts'

export const checks: readonly Check[] = [
  outsideWorld,
  pureFolders,
  cycles,
  plainProperties,
  spreadArguments,
  unusedFiles,
  fileMap,
  folderOrder,
  citations,
  snippets,
  names,
  members,
  exportList,
  lockFile,
  rootManifest,
  size,
]

/** The packages whose `generate` script writes committed files. With `--check`, it only compares them. */
const generators = ['packages/protocol', 'packages/broker', 'packages/client', 'apps/cli']

/** Runs every check on the current directory, or one with `--exports`, and returns the exit code. */
export async function main(args: readonly string[]): Promise<number> {
  const root = process.cwd()
  const tree = new Tree(root)
  let failed = 0
  const isExportsOnly = args.includes('--exports')
  for (const check of isExportsOnly ? [exportList] : checks) {
    const findings = check.run(tree)
    const isFailure = check.level === 'fails' && findings.length > 0
    if (isFailure) failed++
    console.log(
      `${isFailure ? 'FAILED ' : 'ok     '} ${check.name}${findings.length > 0 ? ` (${findings.length})` : ''}`,
    )
    if (isFailure || args.includes('--verbose'))
      for (const finding of findings) console.log(`        ${format(finding)}`)
  }
  for (const member of isExportsOnly ? [] : generators) {
    const { scripts } = JSON.parse(tree.read(`${member}/package.json`) ?? '') as { scripts: { generate: string } }
    const [, ...command] = scripts.generate.split(' ')
    const { status, stdout, stderr } = spawnSync(process.execPath, [...command, '--check'], {
      cwd: join(root, member),
      encoding: 'utf8',
    })
    if (status !== 0) failed++
    console.log(`${status === 0 ? 'ok     ' : 'FAILED '} generated files of ${member} are current`)
    if (status !== 0) console.log(`${stdout}${stderr}`.trimEnd())
  }
  return failed === 0 ? 0 : 1
}

function format({ file, line, message }: Finding): string {
  return `${file}${line === undefined ? '' : `:${line}`}: ${message}`
}
