import type { ConnectValue } from '../values/value.ts'

// What is neither plain nor above: control characters, the quote, the backslash, and halves of pairs.
const special = /[^ !#-[\]-\ud7ff\ue000-\uffff]/
const specials = /[^ !#-[\]-\ud7ff\ue000-\uffff]/g

const shortForms: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\b': '\\b',
  '\t': '\\t',
  '\n': '\\n',
  '\f': '\\f',
  '\r': '\\r',
}

/** A text as Java's converters write it: with what needs two units of UTF-16 escaped. */
export function jsonString(text: string): string {
  return special.test(text) ? `"${text.replace(specials, escaped)}"` : `"${text}"`
}

function escaped(character: string): string {
  return shortForms[character] ?? `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
}

export type WriteJson = (value: ConnectValue) => string
