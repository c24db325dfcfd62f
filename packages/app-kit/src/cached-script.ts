import { isAscii } from 'node:buffer'
import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Script } from 'node:vm'
import { crc32 } from 'node:zlib'
import { privateTemporaryFolder } from '@ottla/platform/node'

const CHECKSUM_BYTES = 4
/** Each build and Node version has its own cache file. The oldest files are removed when a new one is written. */
const KEPT_FILES_MAX = 12

/**
 * Calls `main` of a `cachedScript` bundle, and saves the code that V8 has compiled by then for the next run.
 * Compilation is a large part of startup, and Node's own cache covers only the top level of modules.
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

/**
 * Runs `use` with the cache directory and ignores its errors, so that the app also runs on a read-only or full disk.
 */
function withCacheFolder<T>(use: (folder: string) => T): T | undefined {
  if (process.env.NODE_DISABLE_COMPILE_CACHE !== undefined) return undefined
  try {
    return use(privateTemporaryFolder('ottla-code'))
  } catch {
    return undefined
  }
}

/**
 * Reads a cache file and verifies its checksum. V8 trusts cached data, and a machine crash may have corrupted the file.
 */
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
