-- Uses the commands that a user's keys call, and looks at buffers and windows.

local function await(what, condition)
  assert(vim.wait(120000, condition, 10), "timed out waiting for " .. what)
end

local function edit(path)
  vim.cmd("edit! " .. path)
  await("the server", function()
    local client = vim.lsp.get_clients({ bufnr = 0, name = "strata" })[1]
    return client ~= nil and client.initialized
  end)
end

local function go_to(text)
  vim.fn.cursor(1, 1)
  assert(vim.fn.search("\\V" .. text, "ce") > 0, "no " .. text)
end

local function text_of(buffer)
  return table.concat(vim.api.nvim_buf_get_lines(buffer, 0, -1, true), "\n")
end

vim.cmd("filetype on")

edit("puppet/data/roles/web.yaml")
vim.api.nvim_buf_set_lines(0, 1, 2, true, { "profile::web::port: high # 😀" })
await("a finding", function() return #vim.diagnostic.get(0) == 1 end)
local finding = vim.diagnostic.get(0)[1]
assert(finding.code == "lint-type-mismatch" and finding.lnum == 1, vim.inspect(finding))
vim.api.nvim_buf_set_text(0, 1, 20, 1, 24, { "8443" })
await("its end", function() return #vim.diagnostic.get(0) == 0 end)

go_to("web::po")
vim.lsp.buf.hover()
await("the hover", function() return vim.b.lsp_floating_preview ~= nil end)
local hover = text_of(vim.api.nvim_win_get_buf(vim.b.lsp_floating_preview))
assert(hover:find("Integer $port = 80", 1, true) and hover:find("8443 +web1"), hover)

vim.lsp.buf.definition()
await("the definition", function() return vim.fn.expand("%:t") == "web.pp" end)
assert(vim.api.nvim_get_current_line() == "  Integer $port = 80,")

await("the server", function() return #vim.lsp.get_clients({ bufnr = 0 }) == 1 end)
vim.lsp.buf.references()
await("the references", function() return #vim.fn.getqflist() == 3 end)
assert(vim.fn.getqflist()[3].text == "  listen <%= @port %>;")
vim.cmd("cclose")

edit("puppet/site/role/manifests/web.pp")
vim.api.nvim_buf_set_lines(0, 1, 1, true, { "  notice('😀') include profile::b" })
go_to("profile::b")
-- Insert mode ends when the keys run out, so the last of them waits for the menu.
vim.keymap.set("i", "<F2>", function() await("the menu", function() return vim.fn.pumvisible() == 1 end) end)
vim.o.completeopt = "menuone,noinsert"
vim.api.nvim_feedkeys(vim.keycode("A<C-x><C-o><F2><C-y><Esc>"), "mtx", false)
assert(vim.api.nvim_get_current_line() == "  notice('😀') include profile::base", text_of(0))

edit("stacks/shop/env/test.tfvars")
vim.api.nvim_buf_set_lines(0, 0, -1, true, { "servers=1", 'size="é😀"' })
vim.lsp.buf.format({ timeout_ms = 120000 })
assert(text_of(0) == 'servers = 1\nsize    = "é😀"', text_of(0))

print("all steps have passed")
