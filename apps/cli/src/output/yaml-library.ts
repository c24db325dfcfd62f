// Re-exports the YAML library. It is CommonJS, and in a bundle its named exports are available only through a static
// import.
export { parse, stringify } from 'yaml'
