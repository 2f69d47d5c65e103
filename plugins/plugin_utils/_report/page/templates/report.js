const search = document.querySelector("#search");
const rows = [...document.querySelectorAll("#findings tbody tr")];
search?.addEventListener("input", () => {
  const words = search.value.toLowerCase().split(/\s+/).filter(Boolean);
  for (const row of rows) {
    const text = row.textContent.toLowerCase();
    row.hidden = !words.every((word) => text.includes(word));
  }
  document.querySelector("#shown").textContent = rows.filter((row) => !row.hidden).length;
});
addEventListener("beforeprint", () => document.querySelectorAll("details").forEach((each) => (each.open = true)));
