/**
 * Logs what a Node.js process takes from the workspace, so that the test runner knows the inputs of a test. It is preloaded
 * through NODE_OPTIONS, and so reaches worker threads and child processes too. `src/tiers/reuse/trace.ts` reads the log.
 *
 * Each line of the log is `KIND VALUE`. It is written before the operation, so a process that is killed loses nothing.
 */
const childProcess = require('node:child_process')
const fs = require('node:fs')
const Module = require('node:module')
const { basename, delimiter, dirname, resolve, sep } = require('node:path')
const { fileURLToPath } = require('node:url')
const { isMainThread } = require('node:worker_threads')

/** Programs that cannot be traced, but read only those files of the workspace that their arguments or variables name. */
const READS_ARGUMENTS = new RegExp(
  `^(${[
    'java|javac|jar|keytool|mvn|python[\\d.]*|pip[\\d.]*|go|cargo|micromamba|kcat|openssl|chromium|pngquant',
    'postgres|initdb|pg_\\w+|psql|mysql\\w*|mariadb[\\w-]*|mongo[ds]|redis-(server|cli)|minio|mosquitto\\w*',
    'krb5kdc|kdb5_util|kadmin\\.local|kinit|helm|docker-compose|kubernetes-validate|promtool|systemd-analyze',
    'tar|unzip|cp|dd|diff|find|chown|mkfifo|touch|truncate|stat|sync|ps|id|getconf|ldd|sleep|true|cat|mount|umount|nft|tc|prlimit',
  ].join('|')})$`,
)
/** These run the program that their arguments name. */
const WRAPPER = /^(unshare|nsenter|ip|env|nice|flock|timeout|taskset|setpriv)$/
/** These may read any code, but a page of the manual only if their arguments name it or a traced process reads it. */
const READS_CODE = /^(sh|dash|bash|esbuild|tsc|tsgo|bun|deno)$/
const READS_ALL = /^(biome|turbo|git)$/
/** The results of these git commands depend only on the commit that they name. */
const READS_COMMIT = ['archive', 'rev-parse --verify']

const READS = 'open readFile createReadStream openAsBlob copyFile stat lstat access exists readlink'.split(' ')
const { appendFileSync, closeSync, existsSync, mkdirSync, openSync, readSync, realpathSync, statSync } = fs

/** `flag` is the part of NODE_OPTIONS that preloads this trace. `isSharedWorker` is true only in a worker of vitest. */
module.exports = function traceInputs({ root, log, flag, isSharedWorker }) {
  // Node's own functions call each other, and so does this module.
  let isBusy = false
  const guarded = (work) => {
    if (isBusy) return
    isBusy = true
    try {
      work()
    } finally {
      isBusy = false
    }
  }
  const write = (kind, value = '') => {
    try {
      appendFileSync(log, `${kind} ${value.replaceAll('\n', ' ')}\n`)
    } catch {
      // A test may limit the size or number of files. A directory can still mark the log as incomplete.
      mkdirSync(`${log}.lost`, { recursive: true })
    }
  }
  const isInside = (path) => path === root || path.startsWith(root + sep)
  const note = (kind, file, cwd = '') => {
    if (typeof file !== 'string' && !Buffer.isBuffer(file) && file?.protocol !== 'file:') return
    const path = resolve(cwd, file.protocol ? fileURLToPath(file.href) : String(file))
    // The lock file stands for the installed packages.
    if (isInside(path) && !path.includes(`${sep}.pnpm${sep}`)) write(kind, path)
  }
  const before = (owner, name, observe) => {
    if (typeof owner[name] !== 'function') return
    owner[name] = new Proxy(owner[name], {
      apply(target, self, args) {
        guarded(() => observe(args))
        return Reflect.apply(target, self, args)
      },
    })
  }
  const beforeFs = (name, observe) => {
    for (const owner of [fs, fs.promises]) for (const one of [name, `${name}Sync`]) before(owner, one, observe)
  }

  const READ = isSharedWorker && isMainThread ? 'shared-read' : 'read'
  for (const name of READS) beforeFs(name, ([path]) => note(READ, path))
  for (const name of ['readdir', 'opendir']) {
    beforeFs(name, ([path, options]) => note(options?.recursive ? 'names' : 'list', path))
  }
  for (const name of ['cp', 'link']) beforeFs(name, ([path]) => note('tree', path))
  beforeFs('symlink', ([target, path]) => note('tree', target, dirname(String(path))))
  beforeFs('glob', ([, options]) => note('names', options?.cwd ?? '.'))
  // Before this hook existed, Node read modules with the functions above.
  Module.registerHooks?.({
    resolve(specifier, context, next) {
      const found = next(specifier, context)
      if (found.url.startsWith('file:')) guarded(() => note(READ, new URL(found.url)))
      return found
    },
  })

  /** Logs a program's inputs, and returns the NODE_OPTIONS with which it must start. */
  function noteProgram(file, args, cwd, env) {
    const path = findProgram(file, cwd, env)
    const options = env.NODE_OPTIONS ?? ''
    write('program', file.includes(sep) ? resolve(cwd, file) : file)
    if (path === undefined) return options
    write('program', path)
    note('read', path)
    const names = [basename(file), basename(path), findInterpreter(path)].map((name) => name.replace(/\.exe$/, ''))
    const is = (pattern) => names.some((name) => pattern.test(name))
    const traced = options.includes(flag) ? options : `${options} ${flag}`.trim()
    if (is(/^node$/)) return traced

    write('system')
    const variables = Object.entries(env).filter(
      ([name, value]) =>
        !/^(.*PWD|INIT_CWD|PATH|NODE|_|npm_.*|PNPM_.*|OTTLA_TEST_BUILT|NODE_OPTIONS|NODE_PATH)$/.test(name) &&
        value?.includes(root),
    )
    const words = [...args, ...variables.map(([, value]) => value)].flatMap((one) => [
      one,
      ...one.split(/[\s'"=:,;()<>|&*$]+/),
    ])
    const isGit = is(/^git$/)
    if (is(WRAPPER)) {
      const index = args.findIndex((arg) => arg === process.execPath || isKnown(basename(arg)))
      if (index >= 0 && !args.slice(0, index).includes('-i'))
        return noteProgram(args[index], args.slice(index + 1), cwd, env)
      if (!is(/^ip$/) || args.includes('exec')) write('unknown', `it runs ${file} with an unknown program`)
    } else if (isGit && READS_COMMIT.some((start) => args.join(' ').startsWith(start))) {
      if (/\bHEAD\b/.test(args.join(' '))) write('all')
      write('tags')
    } else if (is(READS_ALL)) write(isGit && !isInside(cwd) ? 'code' : 'all')
    else if (is(/^find$/) && args.some((arg) => /^-(exec|ok)/.test(arg)))
      write('unknown', 'it lets find start a program')
    else if (is(READS_ARGUMENTS)) {
      if (cwd !== root) note('tree', cwd)
    } else if (is(READS_CODE)) write('code')
    else write('unknown', `it starts ${names[0]}`)

    for (const word of new Set(words)) {
      const named = resolve(cwd, word)
      if (word === '' || !isInside(named) || !existsSync(named)) continue
      // A script or a source file may load the files beside it.
      note('tree', /\.(py|java|go|rs|sh)$/.test(named) ? dirname(named) : named)
    }
    // A shell may start Node.js. Other programs may run as another user, or with another root directory.
    return is(/^(sh|dash|bash)$/) && !is(READS_ARGUMENTS) ? traced : options.replace(flag, '').trim()
  }

  const withOptions = (env, options) => {
    const { NODE_OPTIONS: _, ...others } = env
    return options === '' ? others : { ...others, NODE_OPTIONS: options }
  }
  const toDirectory = (cwd) => resolve(cwd?.protocol ? fileURLToPath(cwd.href) : cwd || '')
  // All asynchronous functions of child_process end here.
  before(childProcess.ChildProcess.prototype, 'spawn', ([options]) => {
    const env = Object.fromEntries((options.envPairs ?? []).map((pair) => pair.split(/=(.*)/s, 2)))
    const nodeOptions = noteProgram(options.file, options.args.slice(1), toDirectory(options.cwd), env)
    options.envPairs = Object.entries(withOptions(env, nodeOptions)).map((pair) => pair.join('='))
  })
  for (const name of ['spawnSync', 'execFileSync', 'execSync']) {
    before(childProcess, name, (call) => {
      const at = name !== 'execSync' && (Array.isArray(call[1]) || call.length > 2) ? 2 : 1
      const options = call[at] ?? {}
      const words = [call[0], ...((at === 2 && call[1]) || [])].map(String)
      const [file, ...args] = name === 'execSync' || options.shell ? ['sh', '-c', words.join(' ')] : words
      const env = options.env ?? process.env
      call[at] = { ...options, env: withOptions(env, noteProgram(file, args, toDirectory(options.cwd), env)) }
    })
  }
  Module.syncBuiltinESMExports()
}

function isKnown(name) {
  return name === 'node' || [READS_ARGUMENTS, WRAPPER, READS_CODE, READS_ALL].some((pattern) => pattern.test(name))
}

function findProgram(file, cwd, env) {
  const folders = file.includes(sep) ? [''] : (env.PATH ?? '/usr/bin:/bin').split(delimiter)
  const path = folders
    .map((folder) => resolve(cwd, folder, file))
    .find((one) => existsSync(one) && statSync(one).isFile())
  return path && realpathSync(path)
}

/** Returns the name of the program in a script's `#!` line, or an empty string. */
function findInterpreter(path) {
  const start = Buffer.alloc(200)
  const descriptor = openSync(path, 'r')
  readSync(descriptor, start)
  closeSync(descriptor)
  return basename(/^#!\s*(?:\S*\/env\s+(?:-S\s+)?)?(\S+)/.exec(start.toString('latin1'))?.[1] ?? '')
}
