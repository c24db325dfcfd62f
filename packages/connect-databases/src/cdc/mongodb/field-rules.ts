import { DataError } from '@ottla/connect'
import type { Bson, BsonDocument } from '../../mongodb/bson.ts'
import { compiled } from '../../sql/settings.ts'
import type { MongodbSettings } from './mongodb-settings.ts'

interface Rule {
  readonly path: readonly string[]
  /** Undefined removes the field. */
  readonly newName: string | undefined
}

/** Applies `field.exclude.list` and `field.renames` to the documents and updates of one collection. */
export class FieldRules {
  readonly #rules: readonly Rule[]

  constructor(settings: MongodbSettings, namespace: string) {
    const entries = [
      ...settings['field.exclude.list'].map((entry) => [entry]),
      ...settings['field.renames'].map((entry) => entry.split(':')),
    ]
    this.#rules = entries.flatMap(([field, newName]) => {
      const parts = field!.trim().split('.')
      // A collection's name can have dots too, so the field's path can start after any part but the first.
      return parts.flatMap((_, start) => {
        const pattern = parts
          .slice(0, start)
          .join('.')
          .replace(/[!-/:-@[-^{-~]/g, (one) => (one === '*' ? '.*' : `\\${one}`))
        return start >= 2 && compiled(pattern)!.test(namespace)
          ? [{ path: parts.slice(start), newName: newName?.trim() }]
          : []
      })
    })
  }

  /** Changes a document in place. */
  applyToDocument(document: BsonDocument): BsonDocument {
    for (const rule of this.#rules) applyRule(document, rule, 0)
    return document
  }

  /** Changes `updatedFields` in place. Its names are dotted paths, which may contain array indexes. */
  applyToUpdate(fields: BsonDocument): BsonDocument {
    for (const rule of this.#rules) {
      for (const [path, value] of [...fields]) {
        const result = followPath(path, rule)
        if (typeof result === 'number') applyRule(value, rule, result)
        else if (result !== path) moveField(fields, path, result)
      }
    }
    return fields
  }

  /** Returns the new form of a dotted path, or undefined if it is excluded. */
  applyToPath(original: string): string | undefined {
    let path = original
    for (const rule of this.#rules) {
      const result = followPath(path, rule)
      if (result === undefined) return undefined
      if (typeof result === 'string') path = result
    }
    return path
  }
}

/** Returns the path after the rule, or the depth that it reaches if the rule's field is inside the path's value. */
function followPath(dotted: string, { path, newName }: Rule): string | number | undefined {
  const parts = dotted.split('.')
  let depth = 0
  for (const [index, part] of parts.entries()) {
    if (part === path[depth]) depth += 1
    else if (index === 0 || !/^\d+$/.test(part)) return dotted
    if (depth === path.length) return newName && parts.with(index, newName).join('.')
  }
  return depth
}

function applyRule(value: Bson | undefined, rule: Rule, depth: number): void {
  const name = rule.path[depth]!
  if (Array.isArray(value)) for (const item of value) applyRule(item, rule, depth)
  if (!(value instanceof Map) || !value.has(name)) return
  if (depth + 1 < rule.path.length) applyRule(value.get(name), rule, depth + 1)
  else moveField(value, name, rule.newName)
}

function moveField(document: BsonDocument, name: string, newName: string | undefined): void {
  const value = document.get(name)!
  document.delete(name)
  if (newName === undefined) return
  if (document.has(newName))
    throw new DataError(
      `field.renames cannot rename ${name}, because the document already contains the field ${newName}`,
    )
  document.set(newName, value)
}
