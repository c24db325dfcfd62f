import { isAscii } from 'node:buffer'
import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runInThisContext, Script } from 'node:vm'
import { crc32 } from 'node:zlib'
import { privateTemporaryFolder } from '@ottla/platform/node'

interface CachedCode {
  readonly code: Buffer
  /** The number of processes that have contributed to the code. */
  readonly runCount: number
}

/** A cache file has the code, then its CRC-32 in four bytes, and then the run count in one byte. */
const TRAILER_BYTES = 5
/** Each build and Node version has its own cache file. The oldest files are removed when a new one is written. */
const KEPT_FILES_MAX = 12

/**
 * Calls `main` of a `cachedScript` bundle, and saves the code that V8 has compiled by then for the next run.
 * Compilation is a large part of startup, and Node's own cache covers only the top level of modules.
 */
export async function runScript(url: URL, ...values: unknown[]): Promise<void> {
  const script = compileScript(url)
  const module = { exports: {} as { main(...values: unknown[]): Promise<void> } }
  script.evaluate()(module, createRequire(url), url.href)
  await module.exports.main(...values)
  script.saveCode()
}

/** A script that was compiled with the help of its cache, if it has one. */
export interface CompiledScript {
  /** Returns the function that the script consists of. */
  evaluate(): (...parameters: unknown[]) => void
  /** Saves the code that V8 has compiled so far, unless the cache is complete. Only the first call has an effect. */
  saveCode(): void
}

/** Compiles a script. The first `learningRuns` processes each add the functions that they have run to its cache. */
export function compileScript(url: URL, learningRuns = 1): CompiledScript {
  const filename = fileURLToPath(url)
  const source = readFileSync(filename)
  const text = source.toString(isAscii(source) ? 'latin1' : 'utf8')
  // Some test runners load modules into a context with its own globals, but `runInThisContext` uses the main context.
  if (runInThisContext('globalThis') !== globalThis) {
    return { evaluate: new Function(`return ${text}`) as CompiledScript['evaluate'], saveCode: () => undefined }
  }
  const name = `${basename(filename, '.js')}-${crc32(source)}-${source.length}-${process.version}-${process.arch}`
  const cached = withCacheFolder((folder) => readChecked(join(folder, name)))
  const script = new Script(text, { filename, cachedData: cached?.code })
  const runCount = cached === undefined || script.cachedDataRejected ? 0 : cached.runCount
  let isSaved = runCount >= learningRuns
  return {
    evaluate: () => script.runInThisContext(),
    saveCode() {
      if (isSaved) return
      isSaved = true
      withCacheFolder((folder) => keep(folder, name, { code: script.createCachedData(), runCount: runCount + 1 }))
    },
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
function readChecked(path: string): CachedCode | undefined {
  const bytes = readFileSync(path)
  const code = bytes.subarray(0, -TRAILER_BYTES)
  return bytes.readUInt32BE(code.length) === crc32(code) ? { code, runCount: bytes.at(-1)! } : undefined
}

function keep(folder: string, name: string, { code, runCount }: CachedCode): void {
  const files = readdirSync(folder).map((other) => ({ other, writtenMs: statSync(join(folder, other)).mtimeMs }))
  files.sort((left, right) => right.writtenMs - left.writtenMs)
  for (const { other } of files.slice(KEPT_FILES_MAX - 1)) rmSync(join(folder, other), { force: true })
  const trailer = Buffer.alloc(TRAILER_BYTES, runCount)
  trailer.writeUInt32BE(crc32(code))
  // Worker threads share the process id.
  const draft = join(folder, `${name}.${process.pid}.${Math.random().toString(36).slice(2)}`)
  writeFileSync(draft, Buffer.concat([code, trailer]), { mode: 0o600 })
  renameSync(draft, join(folder, name))
}
