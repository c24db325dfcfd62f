// Gives Node.js on Linux three traits of macOS: its name, no /proc, and names below FOLDED_DIRECTORY that ignore case.
const fs = require('node:fs')
const { join } = require('node:path')

const root = process.env.FOLDED_DIRECTORY
const { readdirSync } = fs

function findSpelling(directory, name) {
  try {
    return readdirSync(directory).find((other) => other.toLowerCase() === name.toLowerCase()) ?? name
  } catch {
    // The call itself reports that the directory is missing.
    return name
  }
}

function translate(path) {
  if (typeof path !== 'string') return path
  if (path.startsWith('/proc/')) return `/absent${path}`
  if (!path.startsWith(`${root}/`)) return path
  const names = path.slice(root.length + 1).split('/')
  return names.reduce((directory, name) => join(directory, findSpelling(directory, name)), root)
}

Object.defineProperty(process, 'platform', { value: 'darwin' })
for (const api of [fs, fs.promises]) {
  for (const [name, call] of Object.entries(api)) {
    if (/^(open|l?stat|mkdir|readdir|readFile|readlink|rename|rm|rmdir|exists)(Sync)?$/.test(name))
      api[name] = Object.assign((...values) => call(...values.map(translate)), call)
  }
}
require('node:module').syncBuiltinESMExports()
