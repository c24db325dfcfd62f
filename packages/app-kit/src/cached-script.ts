import { isAscii } from 'node:buffer'
import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Script } from 'node:vm'
import { crc32 } from 'node:zlib'
import { privateTemporaryFolder } from '@ottla/platform/node'

const CHECKSUM_BYTES = 4
/** Each build and each version of Node has a file of its own; older ones are removed when a new one is written. */
const KEPT_FILES_MAX = 12

/**
 * Calls `main` of a bundle that `build.mjs` has made a function of, and keeps the code that V8 has compiled until then for
 * the next run. Compiling is half of a start, and Node's own cache knows only the top level of modules.
 */
export async function runScript(url: URL, ...values: unknown[]): Promise<void> {
  const filename = fileURLToPath(url)
  const source = readFileSync(filename)
  const name = `${basename(filename, '.js')}-${crc32(source)}-${source.length}-${process.version}-${process.arch}`
  const cachedData = withCacheFolder((folder) => readChecked(join(folder, name)))
  const script = new Script(source.toString(isAscii(source) ? 'latin1' : 'utf8'), { filename, cachedData })
  const module = { exports: {} as { main(...values: unknown[]): Promise<void> } }
  script.runInThisContext()(module, createRequire(url), url.href)
  await module.exports.main(...values)
  if (cachedData === undefined || script.cachedDataRejected) {
    withCacheFolder((folder) => keep(folder, name, script.createCachedData()))
  }
}

/** A cache that cannot be read or written only costs time: the program runs on a read-only or full disk too. */
function withCacheFolder<T>(use: (folder: string) => T): T | undefined {
  if (process.env.NODE_DISABLE_COMPILE_CACHE !== undefined) return undefined
  try {
    return use(privateTemporaryFolder('ottla-code'))
  } catch {
    return undefined
  }
}

/** V8 trusts the bytes that it is given, and a crash of the machine may have left others. */
function readChecked(path: string): Buffer | undefined {
  const bytes = readFileSync(path)
  const code = bytes.subarray(0, -CHECKSUM_BYTES)
  return bytes.readUInt32BE(code.length) === crc32(code) ? code : undefined
}

function keep(folder: string, name: string, code: Buffer): void {
  const files = readdirSync(folder).map((other) => ({ other, writtenMs: statSync(join(folder, other)).mtimeMs }))
  files.sort((left, right) => right.writtenMs - left.writtenMs)
  for (const { other } of files.slice(KEPT_FILES_MAX - 1)) rmSync(join(folder, other), { force: true })
  const checksum = Buffer.alloc(CHECKSUM_BYTES)
  checksum.writeUInt32BE(crc32(code))
  const draft = join(folder, `${name}.${process.pid}`)
  writeFileSync(draft, Buffer.concat([code, checksum]), { mode: 0o600 })
  renameSync(draft, join(folder, name))
}
