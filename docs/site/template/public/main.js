// The words that the search engine, Lunr, leaves out of its index.
const stopWords = new Set(`
  a able about across after all almost also am among an and any are as at be because been but by can cannot could dear did do does either
  else ever every for from get got had has have he her hers him his how however i if in into is it its just least let like likely may me
  might most must my neither no nor not of off often on only or other our own rather said say says she should since so some than that the
  their them then there these they this tis to too twas us wants was we were what when where which while who whom why will with would yet
  you your`.split(/\s+/))

// The template hands the reader's text to Lunr as a query in which every word is required. "Limits:MaxTimers" and "--dry-run" are
// syntax errors there, and "split a ring" finds nothing because of its "a".
function queryOf(text) {
  // The page of options leaves out the section "Dike:".
  const lower = text.toLowerCase().replace(/\bdike:(?=\w)/, '')
  const required = (lower.match(/[\w*]+/g) ?? []).filter(word => !stopWords.has(word)).map(word => '+' + word)

  // The build of the site indexes flags and codes as keywords without their hyphens.
  const preferred = (lower.match(/[a-z]+(-[a-z]+)+/g) ?? []).map(word => `keywords:${word.replaceAll('-', '')}^100`)

  // The worker ignores an empty query, and would leave the last results on the page. A stop word finds nothing.
  return [...required, ...preferred].join(' ') || '+the'
}

// The template has no hook for queries, but sends each one to its worker.
const postMessage = Worker.prototype.postMessage
Worker.prototype.postMessage = function (message, ...rest) {
  postMessage.call(this, message?.q ? { q: queryOf(message.q) } : message, ...rest)
}

export default {
  mermaid: {
    sequence: { mirrorActors: false, width: 130, height: 45, actorMargin: 30, diagramMarginX: 10 }
  }
}
