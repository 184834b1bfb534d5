//! The edges of the dependency graph.

use strata_diagnostics::Span;

use super::{PathTask, Task};
use crate::declaration::Module;
use crate::module::Tree;
use crate::reference::{Target, Uses};

pub(super) struct Graph<'g> {
    pub(super) modules: &'g [Module],
    pub(super) tree: &'g Tree,
    pub(super) tasks: Vec<PathTask>,
    /// The index of each path's first task.
    bases: Vec<usize>,
}

impl<'g> Graph<'g> {
    pub(super) fn new(modules: &'g [Module], tree: &'g Tree) -> Self {
        let (mut tasks, mut bases) = (Vec::new(), Vec::new());
        for (path, of) in tree.paths.iter().enumerate() {
            bases.push(tasks.len());
            let module = &modules[of.module];
            let calls = module.calls.len();
            let mut add = |count: usize, task: fn(usize) -> Task| {
                tasks.extend((0..count).map(|at| (path, task(at))));
            };
            add(module.variables.len(), Task::Variable);
            add(module.locals.len(), Task::Local);
            add(calls, Task::Instances);
            add(calls, Task::Whole);
            add(calls, Task::Everything);
            add(module.resources.len(), Task::Resource);
            add(module.outputs.len(), Task::Output);
            for (at, variable) in module.variables.iter().enumerate() {
                let validations = 0..variable.validations.len();
                tasks.extend(validations.map(|nth| (path, Task::Validation(at, nth))));
            }
            for (at, resource) in module.resources.iter().enumerate() {
                if resource.notify.is_some() {
                    tasks.push((path, Task::Notify(at)));
                }
            }
        }
        Self { modules, tree, tasks, bases }
    }

    /// Returns a task's index. Not meaningful for validations and `notify`, on which nothing depends.
    fn number(&self, path: usize, task: Task) -> usize {
        let module = &self.modules[self.tree.paths[path].module];
        let (calls, locals) = (module.calls.len(), module.variables.len());
        let instances = locals + module.locals.len();
        let resources = instances + 3 * calls;
        self.bases[path]
            + match task {
                Task::Variable(at) => at,
                Task::Local(at) => locals + at,
                Task::Instances(at) => instances + at,
                Task::Whole(at) => instances + calls + at,
                Task::Everything(at) => instances + 2 * calls + at,
                Task::Resource(at) => resources + at,
                Task::Output(at) => resources + module.resources.len() + at,
                Task::Validation(..) | Task::Notify(_) => {
                    resources + module.resources.len() + module.outputs.len()
                }
            }
    }

    /// Lists a task's dependencies, each with the span of its reference.
    pub(super) fn needs(&self, at: usize) -> Vec<(usize, Span)> {
        let (path, task) = self.tasks[at];
        let of = &self.tree.paths[path];
        let module = &self.modules[of.module];
        let mut needs = Vec::new();
        if let Some((parent, call)) = of.parent {
            let called = &self.modules[self.tree.paths[parent].module].calls[call];
            needs.push((self.number(parent, Task::Instances(call)), called.span));
            if let Task::Variable(at) = task
                && let Some(argument) = called.argument(module.variables[at].declared.name)
            {
                self.all(parent, &argument.uses, &mut needs);
            }
        }
        match task {
            Task::Variable(_) => {}
            Task::Local(at) => self.all(path, &module.locals[at].uses, &mut needs),
            Task::Output(at) => self.all(path, &module.outputs[at].uses, &mut needs),
            Task::Validation(at, nth) => {
                let variable = &module.variables[at];
                needs.push((self.number(path, Task::Variable(at)), variable.declared.span));
                self.all(path, &variable.validations[nth].uses, &mut needs);
            }
            Task::Resource(at) => {
                let resource = &module.resources[at];
                let uses = [
                    resource.control.as_ref().map(|control| &control.uses),
                    resource.expansion.as_ref().map(|expansion| &expansion.uses),
                    Some(&resource.uses),
                ];
                uses.into_iter()
                    .flatten()
                    .chain(resource.depends_on.all_uses())
                    .for_each(|uses| self.all(path, uses, &mut needs));
            }
            Task::Notify(at) => {
                let resource = &module.resources[at];
                needs.push((self.number(path, Task::Resource(at)), resource.span));
                if let Some(notify) = &resource.notify {
                    self.all(path, &notify.uses, &mut needs);
                }
            }
            Task::Instances(call) => {
                let call = &module.calls[call];
                let uses = [
                    call.control.as_ref().map(|control| &control.uses),
                    call.expansion.as_ref().map(|expansion| &expansion.uses),
                ];
                uses.into_iter()
                    .flatten()
                    .chain(call.depends_on.all_uses())
                    .for_each(|uses| self.all(path, uses, &mut needs));
            }
            Task::Whole(call) | Task::Everything(call) => {
                self.parts(path, task, call, &mut needs);
            }
        }
        needs
    }

    /// A whole call depends on its instances and on their outputs or resources.
    fn parts(&self, path: usize, task: Task, call: usize, needs: &mut Vec<(usize, Span)>) {
        let of = &self.tree.paths[path];
        let (child, span) = (of.calls[call], self.modules[of.module].calls[call].span);
        let inner = &self.modules[self.tree.paths[child].module];
        let mut add = |path, task| needs.push((self.number(path, task), span));
        add(path, Task::Instances(call));
        if let Task::Whole(_) = task {
            (0..inner.outputs.len()).for_each(|at| add(child, Task::Output(at)));
        } else {
            (0..inner.resources.len()).for_each(|at| add(child, Task::Resource(at)));
            (0..inner.calls.len()).for_each(|at| add(child, Task::Everything(at)));
        }
    }

    fn all(&self, path: usize, uses: &Uses, needs: &mut Vec<(usize, Span)>) {
        for used in &uses.list {
            let (path, task) = match used.target {
                Target::Variable(at) => (path, Task::Variable(at)),
                Target::Local(at) => (path, Task::Local(at)),
                Target::Resource(at, _) => (path, Task::Resource(at)),
                Target::Output { call, output } => {
                    (self.tree.paths[path].calls[call], Task::Output(output))
                }
                Target::Whole(call) => (path, Task::Whole(call)),
                Target::Everything(call) => (path, Task::Everything(call)),
                Target::Instance | Target::Facts | Target::Hosts => continue,
            };
            needs.push((self.number(path, task), used.span));
        }
    }
}
